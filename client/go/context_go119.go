//go:build !go1.20

package bellwether

import "context"

// A context has no cause before Go 1.20.
func causeOf(ctx context.Context) error { return ctx.Err() }
