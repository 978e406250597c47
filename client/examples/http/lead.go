// Does a short step of the leader's work again and again while this process leads: go run lead.go HTTP_SOCK
package main

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"log"
	"net"
	"net/http"
	"os"
	"syscall"
	"unsafe"
)

// CLOCK_BOOTTIME, which package time does not tell.
func now() int64 {
	var t syscall.Timespec
	syscall.Syscall(syscall.SYS_CLOCK_GETTIME, 7, uintptr(unsafe.Pointer(&t)), 0)
	return t.Nano()
}

func main() {
	dial := func(context.Context, string, string) (net.Conn, error) { return net.Dial("unix", os.Args[1]) }
	node := http.Client{Transport: &http.Transport{DialContext: dial}}
	answer, err := node.Post("http://localhost/lead/jobs", "", nil)
	if err != nil {
		log.Fatal(err)
	}
	var token uint64
	var line, secret string
	for lines := bufio.NewScanner(answer.Body); lines.Scan(); {
		line = lines.Text()
		var news struct {
			Event  string
			Secret string
			Token  uint64
			From   int64 `json:"clock_ns"`
			Until  int64 `json:"valid_until_ns"`
		}
		if err := json.Unmarshal([]byte(line), &news); err != nil {
			log.Fatal(err)
		}
		if news.Event == "joined" {
			secret = news.Secret
		} else if news.Event == "granted" {
			token = news.Token
		} else if news.Event == "revoke" {
			token = 0 // First stop, then say so.
			path := fmt.Sprint("/lead/jobs/stopped?token=", news.Token, "&secret=", secret)
			if stopped, err := node.Post("http://localhost"+path, "", nil); err == nil {
				stopped.Body.Close()
			}
		}
		if t := now(); token != 0 && news.Token == token && news.From <= t && t < news.Until {
			fmt.Println("a short step with token", token)
		}
	}
	log.Fatal("The session is over. The node said last: ", line)
}
