package bellwether

// What Lock and Once return for work that has begun. A caller repeats a call after the error of its context, because
// that error says that the work never began. So work that has begun must not give that error.

import (
	"context"
	"errors"
	"reflect"
	"time"
)

// An interruptedError is ErrInterrupted. It also shows the error of the work, but never the error of a context or a
// timeout, which both say that the work has not begun.
type interruptedError struct {
	text   string
	ofWork error  // It may be nil.
	reason string // Why the leadership has ended, if it did not outlast the work.
	isLoss bool   // The context of the call had not ended.
}

func interrupted(ctx context.Context, text, reason string, ofWork error) error {
	if reason != "" {
		text += ": " + reason
	}
	if ofWork != nil {
		text += ": " + ofWork.Error()
	}
	return &interruptedError{text, ofWork, reason, endOf(ctx) == nil}
}

func (e *interruptedError) Error() string { return e.text }
func (e *interruptedError) Unwrap() error { return ErrInterrupted }

func (e *interruptedError) Is(target error) bool {
	if _, isTimeout := target.(*TimeoutError); isTimeout || target == ErrTimeout {
		return false
	}
	return target != context.Canceled && target != context.DeadlineExceeded && errors.Is(e.ofWork, target)
}

// As hides context.DeadlineExceeded, which is a net.Error with a timeout, however deeply the work has wrapped it.
func (e *interruptedError) As(target any) bool {
	if _, isTimeout := target.(**TimeoutError); isTimeout {
		return false
	}
	return errors.As(e.ofWork, target) && reflect.ValueOf(target).Elem().Interface() != context.DeadlineExceeded
}

// endOf is ctx.Err(), but reads the clock: a connection with the deadline of ctx can fail before the timer fires.
func endOf(ctx context.Context) error {
	if deadline, has := ctx.Deadline(); ctx.Err() == nil && has && !time.Now().Before(deadline) {
		return context.DeadlineExceeded
	}
	return ctx.Err()
}

// cutShort returns ErrInterrupted in place of the result of work whose context had ended with end. The result stays as
// it is if end is nil, or if the result is an error of the work's own.
func cutShort(ctx context.Context, end, result error) error {
	isOfContext := errors.Is(result, context.Canceled) || errors.Is(result, context.DeadlineExceeded) ||
		errors.Is(result, causeOf(ctx)) // Since Go 1.23, net/http returns the cause in place of the error.
	if end == nil || result != nil && !isOfContext {
		return result
	}
	if result == nil {
		result = end
	}
	return interrupted(ctx, "the context ended while the work ran", "", result)
}
