package bellwether

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"time"

	"bellwether/internal/platform"
)

// LeadShards calls work in a goroutine each time that this process gets one of the shards, also after a restart of the
// daemon. Leadership.Shard says which. If work returns while it still leads, another host takes that shard; an error
// is logged. Timeout does not apply, as a host may rightly own no shard.
//
// LeadShards returns the error of ctx or a *RefusedError, after all work has returned.
func (e Election) LeadShards(ctx context.Context, shards int, work Work) error {
	query := url.Values{"shards": {fmt.Sprint(shards)}}
	metadata, err := e.wishes(query)
	if err != nil {
		return err
	}
	err = e.retry(ctx, func() error {
		socket, err := find(e.RunDir)
		if err != nil {
			return err
		}
		s := share{
			election: e, shards: shards, work: work, session: open(socket, e.path("/lead/"), query, metadata),
			seats: map[int]*seat{}, returned: make(chan outcome), reports: make(chan outcome),
		}
		defer s.session.close()
		return s.serve(ctx)
	})
	if ctx.Err() != nil {
		return ctx.Err()
	}
	return err
}

// A share is the shards that one stream brings to this process: docs/http.md, "Shards".
type share struct {
	election Election
	shards   int
	work     Work
	session  *session
	seats    map[int]*seat
	working  int
	returned chan outcome
	unsent   []outcome
	reports  chan outcome
}

// A seat is what this process has of one shard.
type seat struct {
	token     uint64 // The newest, until it is given back.
	givenBack uint64
	isRevoked bool
	lead      *Leadership // Of the work that runs. That may be slow to stop, and have an older token.
	expiry    *time.Timer
}

// An outcome says that the work with this token has stopped. It has a status if the work has ended by itself.
type outcome struct {
	shard  int
	token  uint64
	status string
}

// serve returns when the stream or ctx has ended, and all work has returned.
func (s *share) serve(ctx context.Context) (err error) {
	reporting, stopReporting := context.WithCancel(context.Background())
	defer stopReporting()
	go s.sendReports(reporting)
	events, cancelled := s.session.events, ctx.Done()
	for s.working > 0 || events != nil && cancelled != nil {
		var reports chan<- outcome
		var next outcome
		if len(s.unsent) > 0 {
			reports, next = s.reports, s.unsent[0]
		}
		select {
		case <-cancelled:
			cancelled, err = nil, ctx.Err()
		case reports <- next:
			s.unsent = s.unsent[1:]
		case ended := <-s.returned:
			s.release(ctx, ended)
		case heard, isOpen := <-events:
			if !isOpen {
				events, err = nil, s.session.err // The deadlines stay valid, even if the daemon has died.
			} else if heard.Event == "lost" {
				s.lose(heard.Reason)
				events, err = nil, heard.refusal()
			} else {
				s.hear(ctx, heard)
			}
		}
	}
	if s.session.secret.Load() != "" {
		s.session.post("/stopped", url.Values{})
	}
	return err
}

func (s *share) hear(ctx context.Context, heard event) {
	switch heard.Event {
	case "granted":
		s.take(heard.Shard, heard.Token)
		s.extend(ctx, heard.Shard, heard)
	case "extended":
		for _, shard := range heard.Shards {
			s.extend(ctx, shard, heard)
		}
	case "revoke":
		if at := s.seats[heard.Shard]; at != nil && at.token == heard.Token {
			if at.isRevoked = true; at.lead != nil {
				at.lead.end(heard.Reason)
			} else {
				s.giveBack(heard.Shard, "")
			}
		}
	}
}

func (s *share) take(shard int, token uint64) {
	at := s.seats[shard]
	if at == nil {
		at = new(seat)
		s.seats[shard] = at
	}
	at.token, at.isRevoked = token, false
	if at.lead != nil && at.lead.Token != token {
		at.lead.end("expired")
	}
	// After a hand-over that has failed, the daemon grants the same token again, which may cross our "stopped".
	if token == at.givenBack {
		s.giveBack(shard, "")
	}
}

func (s *share) extend(ctx context.Context, shard int, heard event) {
	switch at := s.seats[shard]; {
	case at == nil || at.token == 0:
	case at.lead == nil && ctx.Err() == nil && platform.Now() < heard.stopAt():
		heard.Token = at.token
		lead := newLeadership(ctx, heard, 0)
		lead.Shard, lead.Shards = shard, s.shards
		at.lead, at.expiry = lead, time.AfterFunc(lead.TimeLeft(), func() { lead.end("expired") })
		s.working++
		go s.run(lead)
	case at.lead != nil && at.lead.Token == at.token:
		at.lead.stopAt.Store(int64(heard.stopAt()))
		at.expiry.Reset(at.lead.TimeLeft())
	}
}

func (s *share) run(lead *Leadership) {
	ended := outcome{shard: lead.Shard, token: lead.Token}
	defer func() { // Also after runtime.Goexit, as from t.Fatal.
		if failure := recover(); failure != nil {
			panic(failure) // It ends the process. Until then other goroutines may work, so the daemon is told nothing.
		}
		lead.end("left")
		s.returned <- ended
	}()
	err := s.work(lead.ctx, lead)
	if lead.ctx.Err() == nil {
		if ended.status = "0"; err != nil {
			ended.status = "1"
		}
	}
	if err != nil && (ended.status != "" || !errors.Is(err, context.Canceled)) {
		s.election.logf("the work of shard %d has failed: %v", lead.Shard, err)
	}
}

func (s *share) release(ctx context.Context, ended outcome) {
	at := s.seats[ended.shard]
	at.expiry.Stop()
	at.lead.stopAt.Store(0)
	at.lead = nil
	s.working--
	// A newer token begins with its next deadline. A shard that left alone would return here within a second.
	if at.isRevoked || at.token == ended.token && ctx.Err() == nil {
		s.giveBack(ended.shard, ended.status)
	}
}

func (s *share) lose(reason string) {
	for _, at := range s.seats {
		if at.lead != nil {
			at.lead.end(reason)
			at.lead.stopAt.Store(0)
		}
	}
}

func (s *share) giveBack(shard int, status string) {
	at := s.seats[shard]
	s.unsent = append(s.unsent, outcome{shard, at.token, status})
	at.givenBack, at.token, at.isRevoked = at.token, 0, false
}

// sendReports sends one at a time, as a drain revokes all shards at once. The daemon extends a token until it hears.
func (s *share) sendReports(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case ended := <-s.reports:
			query := url.Values{"token": {fmt.Sprint(ended.token)}}
			if ended.status != "" {
				query.Set("status", ended.status)
			}
			for ctx.Err() == nil {
				err := s.session.post(fmt.Sprintf("-%d/stopped", ended.shard), query)
				if err == nil || errors.As(err, new(*RefusedError)) {
					break
				}
				time.Sleep(retryAfter)
			}
		}
	}
}
