package bellwether

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"
)

// After these reasons of "lost", another session would be refused as well.
var final = map[string]bool{
	"node_stands": true, "observer": true, "forbidden": true, "exists": true, "bad_request": true,
	"clock": true, "done": true, "overlap": true,
}

// How a daemon without jobs ends its answer to once_per.
const oldRefusal = "?forks=1, both or none"

var errTooOld = &RefusedError{"bad_request", "this daemon cannot run a job once per slot: upgrade bellwetherd"}

// An event is one line of the answer to POST /lead. Times are those of CLOCK_BOOTTIME.
type event struct {
	Event, Secret, Reason, Text string
	Token                       uint64
	Slot                        int64
	SentAt                      time.Duration `json:"clock_ns"`
	ValidUntil                  time.Duration `json:"valid_until_ns"`
}

// stopAt is a tenth of the lease before the deadline, so that the work has time to notice.
func (e event) stopAt() time.Duration { return e.ValidUntil - (e.ValidUntil-e.SentAt)/10 }

// A session serves one leadership. It does not end with the caller's context, because it must outlive the work.
type session struct {
	socket, path string
	close        context.CancelFunc
	events       chan event
	err          error // Why events was closed.
	joined       event
	token        uint64 // The newest: the daemon grants another one if the work is slow to stop.
}

func open(socket, path string, query url.Values, metadata []byte) *session {
	ctx, cancel := context.WithCancel(context.Background())
	s := &session{socket: socket, path: path, close: cancel, events: make(chan event)}
	go func() {
		s.err = s.read(ctx, query, metadata)
		close(s.events)
	}()
	return s
}

func (s *session) read(ctx context.Context, query url.Values, metadata []byte) error {
	body, err := ask(ctx, s.socket, http.MethodPost, s.path+"?"+query.Encode(), metadata)
	if err != nil {
		if query.Has("once_per") && strings.HasSuffix(err.Error(), oldRefusal) {
			return errTooOld
		}
		return err
	}
	defer body.Close()
	for lines := json.NewDecoder(body); ; {
		var heard event
		if err := lines.Decode(&heard); err != nil {
			return fmt.Errorf("the session has ended: %w", err)
		}
		if heard.Event == "joined" && query.Has("once_per") && heard.Slot == 0 {
			return errTooOld
		}
		if bootTime() < heard.SentAt {
			return &RefusedError{"clock", "the clock of the daemon is ahead of that of this process: " +
				"run both on one kernel and in one time namespace"}
		}
		select {
		case s.events <- heard:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// awaitGrant returns the first deadline that leaves time to work. If ctx ends, the error says what it waited for.
func (s *session) awaitGrant(ctx context.Context) (event, error) {
	obstacle := "the daemon does not answer"
	for {
		select {
		case <-ctx.Done():
			return event{}, errors.New(obstacle)
		case heard, isOpen := <-s.events:
			if !isOpen {
				return event{}, s.err
			}
			switch heard.Event {
			case "joined":
				s.joined = heard
				obstacle = "another process leads, or this host reaches no majority"
			case "pending":
				obstacle = heard.Text
			case "granted", "extended":
				s.token = heard.Token
				if bootTime() < heard.stopAt() {
					return heard, nil
				}
			case "revoke":
				return event{}, errors.New("the leadership was revoked before the work could begin")
			case "lost":
				if final[heard.Reason] {
					return event{}, &RefusedError{heard.Reason, heard.Text}
				}
				return event{}, errors.New(heard.Text)
			}
		}
	}
}

// hold runs work, and follows the session meanwhile. The reason is empty if the leadership outlasted the work.
func (s *session) hold(ctx context.Context, grant event, work Work) (reason string, err error) {
	lead := newLeadership(ctx, grant, s.joined.Slot)
	returned := make(chan struct{})
	go s.follow(lead, returned)
	defer func() {
		lead.end("left")
		returned <- struct{}{}
		lead.stopAt.Store(0)
	}()
	err = work(lead.ctx, lead)
	return lead.Reason(), err
}

// follow goes on reading after the end of the leadership, so that the daemon waits for the work to return.
func (s *session) follow(lead *Leadership, returned <-chan struct{}) {
	expiry := time.AfterFunc(lead.TimeLeft(), func() { lead.end("expired") })
	defer expiry.Stop()
	for events := s.events; ; {
		select {
		case <-returned:
			return
		case heard, isOpen := <-events:
			switch {
			case !isOpen:
				events = nil // The deadline stays valid, even if the daemon has died.
			case heard.Event == "extended" && heard.Token == lead.Token:
				lead.stopAt.Store(int64(heard.stopAt()))
				expiry.Reset(lead.TimeLeft())
			case heard.Event == "granted":
				s.token = heard.Token
			case heard.Event == "revoke":
				lead.end(heard.Reason)
			case heard.Event == "lost":
				lead.end(heard.Reason)
				lead.stopAt.Store(0)
			}
		}
	}
}

// report says "started" or "stopped". If that fails, the daemon waits until the last deadline has passed.
func (s *session) report(what string, token uint64, query url.Values) {
	query.Set("token", fmt.Sprint(token))
	query.Set("secret", s.joined.Secret)
	ctx, cancel := context.WithTimeout(context.Background(), silence)
	defer cancel()
	if body, err := ask(ctx, s.socket, http.MethodPost, s.path+"/"+what+"?"+query.Encode(), nil); err == nil {
		body.Close()
	}
}
