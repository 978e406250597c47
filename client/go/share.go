package bellwether

import (
	"context"
	"fmt"
	"net/url"
	"time"

	"bellwether/internal/platform"
)

// A share is the shards of this process: docs/http.md, "Shards". It outlasts the streams that bring them. Only the
// goroutine of LeadShards touches it; the others send it functions to call.
type share struct {
	ctx       context.Context
	election  Election
	shards    int
	work      Work
	seats     map[int]*seat
	calls     chan func()
	ended     chan struct{}
	unsent    []report
	hasStream bool
	hasWorked bool
	isLeaving bool
}

// A seat is what this process has of one shard.
type seat struct {
	shard      int
	grant      event // The newest, until it is given back.
	isRevoked  bool
	isDeclined bool  // The daemon was told that its work lingers.
	term       *term // That may be slow to stop, and have an older token.
}

// A term is one call of the work.
type term struct {
	lead        *Leadership
	shown       event // The last deadline that it was shown.
	expiry      *time.Timer
	outcome     url.Values // What "stopped" says of it.
	isFrozen    bool       // It is shown no later deadline.
	isStuck     bool
	hasReturned bool
	lingers     bool // It runs on, and has lost its shard.
}

func newShare(ctx context.Context, e Election, shards int, work Work) *share {
	return &share{ctx: ctx, election: e, shards: shards, work: work, seats: map[int]*seat{},
		calls: make(chan func()), ended: make(chan struct{})}
}

// serve returns when the stream or the context has ended, and no work may act any more.
func (s *share) serve(stream *session) (err error) {
	defer stream.close()
	reporting, stopReporting := context.WithCancel(context.Background())
	defer stopReporting()
	reports, sent := make(chan report), make(chan struct{})
	go func() {
		defer close(sent)
		stream.sendReports(reporting, reports)
	}()
	s.hasStream = true
	for cancelled := s.ctx.Done(); err == nil && (!s.isLeaving || s.any((*term).holdsUpParting)); {
		var sender chan<- report
		var next report
		if len(s.unsent) > 0 {
			sender, next = reports, s.unsent[0]
		}
		select {
		case <-cancelled:
			cancelled = nil
			s.noteLeaving()
		case sender <- next:
			s.unsent = s.unsent[1:]
		case call := <-s.calls:
			s.noteLeaving() // The work may have seen the end of the context first.
			call()
		case heard, isOpen := <-stream.events:
			if s.noteLeaving(); isOpen {
				err = s.hear(heard)
			} else {
				err = stream.err
			}
		}
	}
	if err != nil {
		close(reports)
		stopReporting()
		stream.close()
		s.outlastDeadlines()
		return err
	}
	<-stream.joining.Done()
	if !s.hasWorked {
		s.unsent = nil // One report declines all tokens.
	}
	defer time.AfterFunc(silence, stopReporting).Stop()
	for _, each := range s.unsent {
		reports <- each
	}
	close(reports)
	<-sent
	if !s.hasWorked {
		stream.decline(true)
	} else if !s.any((*term).counts) {
		stream.withdraw()
	}
	s.hasStream = false
	return s.ctx.Err()
}

// awaitWork returns when all work has returned or is stuck.
func (s *share) awaitWork() {
	defer close(s.ended)
	for s.any(func(t *term) bool { return !t.hasReturned && !t.isStuck }) {
		(<-s.calls)()
	}
}

func (s *share) any(is func(*term) bool) bool {
	for _, at := range s.seats {
		if at.term != nil && is(at.term) {
			return true
		}
	}
	return false
}

// counts says whether its shard must not go to another process yet.
func (t *term) counts() bool { return !t.lingers }

func (t *term) holdsUpParting() bool {
	return t.counts() && (!t.isFrozen || t.shown.untilReport() <= longestParting)
}

// send has the goroutine of the share call that function.
func (s *share) send(call func()) {
	select {
	case s.calls <- call:
	case <-s.ended:
	}
}

func (s *share) after(wait time.Duration, call func()) *time.Timer {
	return time.AfterFunc(wait, func() { s.send(call) })
}

func (s *share) noteLeaving() {
	if s.isLeaving || s.ctx.Err() == nil {
		return
	}
	s.isLeaving = true
	s.unsent = append(s.unsent, report{"/leaving", url.Values{}})
	for _, at := range s.seats {
		if at.term == nil {
			s.giveBack(at, nil)
		}
	}
}

// outlastDeadlines follows the end of a stream. They stay valid, even if the daemon has died.
func (s *share) outlastDeadlines() {
	s.hasStream, s.unsent = false, nil
	for _, at := range s.seats {
		at.grant, at.isRevoked, at.isDeclined = event{}, false, false
		if t := at.term; t != nil && t.hasReturned {
			s.release(at, t)
		} else if t != nil {
			s.releaseAfter(t.lead.TimeLeft(), at)
		}
	}
	for s.any((*term).counts) {
		(<-s.calls)()
	}
}

// hear returns why the stream is over, if it is.
func (s *share) hear(heard event) error {
	switch heard.Event {
	case "granted":
		s.take(heard)
		s.extend(s.seats[heard.Shard], heard)
	case "extended":
		for _, shard := range heard.Shards {
			s.extend(s.seats[shard], heard)
		}
	case "revoke":
		if at := s.seats[heard.Shard]; at != nil && at.grant.Token == heard.Token {
			if at.isRevoked = true; at.term != nil {
				at.term.lead.end(heard.Reason)
			} else {
				s.giveBack(at, nil)
			}
		}
	case "lost":
		for _, at := range s.seats {
			if at.term != nil {
				at.term.lead.drop(heard.Reason)
			}
		}
		if heard.Reason == "limit" {
			return laterError{heard.refusal()}
		}
		return heard.refusal()
	}
	return nil
}

func (s *share) take(grant event) {
	at := s.seats[grant.Shard]
	if at == nil {
		at = &seat{shard: grant.Shard}
		s.seats[grant.Shard] = at
	}
	at.grant, at.isRevoked = grant, false
	switch {
	case at.term != nil && at.term.lingers:
		s.giveBack(at, at.term.outcome)
	case at.term != nil:
		at.term.lead.end("expired")
	case s.isLeaving:
		s.giveBack(at, nil)
	}
}

func (s *share) extend(at *seat, heard event) {
	if at == nil || at.grant.Token == 0 {
		return
	}
	heard.Token, heard.Nominal = at.grant.Token, at.grant.Nominal
	if t := at.term; t == nil && platform.Now() < heard.stopAt() {
		s.begin(at, heard)
	} else if t != nil && t.lead.Token == heard.Token && !t.isFrozen {
		t.shown = heard
		t.lead.show(heard)
		t.expiry.Reset(t.lead.TimeLeft())
	}
}

func (s *share) begin(at *seat, grant event) {
	lead := newLeadership(s.ctx, grant, 0)
	lead.Shard, lead.Shards = at.shard, s.shards
	t := &term{lead: lead, shown: grant, expiry: time.AfterFunc(lead.TimeLeft(), func() { lead.end("expired") })}
	at.term, s.hasWorked = t, true
	if s.election.StuckAfter != 0 {
		lead.onFirstSign = func() { s.send(func() { s.reportOfRun("started", t, nil) }) }
	}
	go s.run(at, t)
}

func (s *share) run(at *seat, t *term) {
	var outcome url.Values
	returned := make(chan struct{})
	s.election.watch(t.lead, returned, func() { s.send(func() { s.giveUp(at, t) }) })
	defer func() { // Also after runtime.Goexit, as from t.Fatal.
		if failure := recover(); failure != nil {
			panic(failure) // It ends the process. Until then other goroutines may work, so the daemon is told nothing.
		}
		close(returned)
		s.election.noteReturn(t.lead)
		t.lead.end("left")
		s.send(func() { s.finish(at, t, outcome) })
	}()
	err := s.work(t.lead.ctx, t.lead)
	t.lead.awaitShutdown(err)
	if t.lead.ctx.Err() == nil {
		if outcome = (url.Values{"status": {"0"}}); err != nil {
			outcome.Set("status", "1")
		}
	}
	if err != nil && (outcome != nil || isWorthLogging(s.ctx, t.lead.Reason(), err)) {
		s.election.logf("the work of shard %d has failed: %v", at.shard, err)
	} else if !isBare(s.ctx, t.lead.Reason(), err) {
		s.election.logf("the work of shard %d was asked to stop, and has returned: %v", at.shard, err)
	}
}

// Work that is stuck may go on at any moment, so its shard goes only when the last deadline shown has passed.
func (s *share) giveUp(at *seat, t *term) {
	if t.hasReturned {
		return
	}
	t.isStuck, t.outcome = true, stuck()
	t.lead.end("stuck")
	s.reportOfRun("ended", t, stuck())
	s.election.logf("giving up shard %d: MayAct was not called for %v", at.shard, s.election.StuckAfter)
	s.releaseAfter(t.shown.untilReport(), at)
}

func (s *share) finish(at *seat, t *term, outcome url.Values) {
	if t.hasReturned = true; !t.isStuck {
		t.outcome = outcome
	}
	switch {
	case t.lingers:
		if at.isDeclined {
			s.sayReady(at)
		}
		at.term, at.isDeclined = nil, false
	case s.hasStream && (s.election.Forks || t.isStuck):
		if t.lead.Reason() == "left" { // Otherwise the daemon knows why the run has ended.
			if outcome == nil {
				outcome = cleanStop()
			}
			s.reportOfRun("ended", t, outcome)
		}
		s.releaseAfter(t.shown.untilReport(), at)
	default:
		s.release(at, t)
	}
}

func (s *share) releaseAfter(wait time.Duration, at *seat) {
	t := at.term
	t.isFrozen = true
	s.after(wait, func() { s.release(at, t) })
}

func (s *share) release(at *seat, t *term) {
	if at.term != t || t.lingers {
		return
	}
	t.expiry.Stop()
	t.lead.drop("expired")
	if t.lingers = !t.hasReturned; !t.lingers {
		at.term = nil
	}
	if at.grant.Token == t.lead.Token || at.isRevoked || t.outcome != nil || s.isLeaving {
		s.giveBack(at, t.outcome)
	} else if at.grant.Token != 0 { // That newer token begins with its next deadline.
		s.sayReady(at)
	}
}

// reportOfRun says "started" or "ended", and keeps the token.
func (s *share) reportOfRun(what string, t *term, outcome url.Values) {
	if s.hasStream {
		s.unsent = append(s.unsent, reportOf(fmt.Sprintf("-%d/%s", t.lead.Shard, what), t.lead.Token, outcome))
	}
}

func (s *share) sayReady(at *seat) {
	s.unsent = append(s.unsent, report{fmt.Sprintf("-%d/ready", at.shard), url.Values{}})
}

func (s *share) giveBack(at *seat, outcome url.Values) {
	if at.grant.Token == 0 {
		return
	}
	stopped := reportOf(fmt.Sprintf("-%d/stopped", at.shard), at.grant.Token, outcome)
	if at.isDeclined = at.term != nil; at.isDeclined {
		stopped.query.Set("busy", "1")
	}
	s.unsent = append(s.unsent, stopped)
	at.grant, at.isRevoked = event{}, false
}
