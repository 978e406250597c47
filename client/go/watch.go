package bellwether

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"reflect"
	"time"
)

// An Announcement is what the node of this host knows about the leader. Use it to find the leader, never to act as it.
type Announcement struct {
	Leader   string         `json:"leader"`    // Empty if there is no leader, or none is known.
	IsLeader bool           `json:"is_leader"` // Whether this host leads, through whichever process.
	Token    uint64         `json:"token"`
	Reason   string         `json:"reason"`
	Metadata map[string]any `json:"metadata"`
}

// Leader asks once which node leads.
func (e Election) Leader(ctx context.Context) (news Announcement, err error) {
	if e.Name == "" { // The daemon would answer with the list of all elections.
		return news, &RefusedError{"bad_request", "the name of an election has 1 to 64 of [a-zA-Z0-9_-]"}
	}
	socket, err := find(e.RunDir)
	if err != nil {
		return news, err
	}
	ctx, cancel := context.WithTimeout(ctx, silence)
	defer cancel()
	body, err := ask(ctx, socket, http.MethodGet, e.path("/elections/"), nil)
	if err != nil {
		return news, err
	}
	defer body.Close()
	err = json.NewDecoder(body).Decode(&news)
	return news, err
}

// Owner asks once which node owns a shard.
func (e Election) Owner(ctx context.Context, shard int) (Announcement, error) {
	e.Name = fmt.Sprintf("%s-%d", e.Name, shard)
	return e.Leader(ctx)
}

// AwaitOwner waits until a shard has an owner with metadata. In a failover there is no owner for a moment, and its
// metadata may arrive after its name.
func (e Election) AwaitOwner(ctx context.Context, shard int) (Announcement, error) {
	const askEvery = 20 * time.Millisecond
	for {
		news, err := e.Owner(ctx, shard)
		if err == nil && news.Leader != "" && len(news.Metadata) > 0 || err != nil && ctx.Err() == nil {
			return news, err
		}
		select {
		case <-ctx.Done():
			return news, ctx.Err()
		case <-time.After(askEvery):
		}
	}
}

// Watch calls changed at once and after each change. While the daemon is away, the leader is unknown. Watch returns
// the error of ctx or a *RefusedError.
func (e Election) Watch(ctx context.Context, changed func(Announcement)) error {
	var last Announcement
	tell := func(news Announcement) {
		if ctx.Err() == nil && !reflect.DeepEqual(news, last) {
			last = news
			changed(news)
		}
	}
	err := e.retry(ctx, func() error {
		err := e.listen(ctx, tell)
		tell(Announcement{Reason: "unknown", Metadata: map[string]any{}})
		return err
	})
	if ctx.Err() != nil {
		return ctx.Err()
	}
	return err
}

func (e Election) listen(ctx context.Context, tell func(Announcement)) error {
	socket, err := find(e.RunDir)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	watchdog := time.AfterFunc(silence, cancel)
	defer watchdog.Stop()
	body, err := ask(ctx, socket, http.MethodGet, e.path("/events/"), nil)
	if err != nil {
		return err
	}
	defer body.Close()
	for lines := bufio.NewScanner(body); lines.Scan(); watchdog.Reset(silence) {
		watchdog.Stop() // The time that the caller takes is no silence of the daemon.
		if field, value, _ := bytes.Cut(lines.Bytes(), []byte(":")); string(field) == "data" {
			var news Announcement
			if err := json.Unmarshal(value, &news); err != nil {
				return err
			}
			tell(news)
		}
	}
	return errors.New("the daemon has ended or is silent")
}
