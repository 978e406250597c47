package bellwether

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"time"
)

// A report is what a session tells the daemon in the background.
type report struct {
	suffix string
	query  url.Values
}

func reportOf(suffix string, token uint64, outcome url.Values) report {
	query := url.Values{"token": {fmt.Sprint(token)}}
	for key, value := range outcome {
		query[key] = value
	}
	return report{suffix, query}
}

// sendReports sends one at a time, as a drain revokes all shards at once. The daemon extends a token until it hears.
func (s *session) sendReports(ctx context.Context, reports <-chan report) {
	for each := range reports {
		s.deliver(ctx, each)
	}
}

// deliver repeats the report until the daemon answers, or ctx ends.
func (s *session) deliver(ctx context.Context, r report) {
	for ctx.Err() == nil {
		if err := s.post(r.suffix, r.query); err == nil || errors.As(err, new(*RefusedError)) {
			return
		}
		time.Sleep(retryAfter)
	}
}
