package bellwether

// Whether the error of work that had to stop is a failure, or only passes on the cancellation.

import (
	"context"
	"errors"
	"net/url"
	"reflect"
	"time"
)

const longestSkew = time.Second // The same news of a busy daemon may reach one session so much later than another.

// awaitShutdown follows the return of the work. A daemon that stops revokes all sessions, but an inner Lock or Once may
// hear of that first. Its error would then count as a failure of work that still leads.
func (l *Leadership) awaitShutdown(ofWork error) {
	var inner *interruptedError
	if errors.As(ofWork, &inner) && inner.reason == "shutdown" {
		select {
		case <-l.ctx.Done():
		case <-time.After(longestSkew):
		}
	}
}

// obeys reports whether work has only passed on its cancellation, perhaps through an inner Lock or Once. reason is why
// the leadership of that work has ended, and is empty if only the program has ended ctx.
func obeys(ctx context.Context, reason string, err error) bool {
	return errors.Is(err, context.Canceled) || isOnly(err, func(part error) bool { return passesOn(ctx, reason, part) })
}

func passesOn(ctx context.Context, reason string, err error) bool {
	if inner, isInner := err.(*interruptedError); isInner {
		if inner.isLoss && reason == "" { // That loss may be why ctx was cancelled.
			return false
		}
		return inner.ofWork == nil || isOnly(inner.ofWork, func(part error) bool { return passesOn(ctx, reason, part) })
	}
	if errors.Unwrap(err) != nil {
		return false
	}
	// Only the cause of a signal counts, because any other cause may be the failure for which ctx was cancelled.
	cause := causeOf(ctx)
	return errors.Is(err, context.Canceled) || isSignal(cause) && errors.Is(err, cause)
}

// isOnly reports whether err, or an error that it wraps, passes the test. Unlike with errors.Is, each part of a joined
// error must pass, because another part may be a failure, such as that of a deferred Close.
func isOnly(err error, test func(error) bool) bool {
	if joined, isJoined := err.(interface{ Unwrap() []error }); isJoined {
		for _, part := range joined.Unwrap() {
			if !isOnly(part, test) {
				return false
			}
		}
		return true
	}
	return err != nil && (test(err) || isOnly(errors.Unwrap(err), test))
}

// isSignal reports whether signal.NotifyContext has set this cause, as it does since Go 1.26. The type is not exported.
func isSignal(cause error) bool {
	return cause != nil && reflect.TypeOf(cause).PkgPath() == "os/signal"
}

// isWorthLogging reports whether work that had to stop has returned an error of its own. A request that was cut off by
// the cause of ctx is no such error, whatever that cause is.
func isWorthLogging(ctx context.Context, reason string, err error) bool {
	isCutOff := func(part error) bool {
		request, isRequest := part.(*url.Error)
		return isRequest && ctx.Err() == context.Canceled && errors.Is(request.Err, causeOf(ctx))
	}
	return err != nil && !isOnly(err, isCutOff) && !obeys(ctx, reason, err)
}

// isBare reports whether work that had to stop has added nothing to its cancellation. Any further text may name a
// failure, also in an error that wraps the cancellation.
func isBare(ctx context.Context, reason string, err error) bool {
	switch typed := err.(type) {
	case *interruptedError:
		return (!typed.isLoss || reason != "") && isBare(ctx, reason, typed.ofWork)
	case *url.Error:
		return errors.Is(typed.Err, context.Canceled) || errors.Is(typed.Err, causeOf(ctx))
	}
	return err == nil || err == context.Canceled || err == ctx.Err() || isSignal(err)
}
