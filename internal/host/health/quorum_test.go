package health_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/health"
)

// after answers so much later, or tells of its silence when ctx ends.
func after(d time.Duration, err error) func(context.Context) error {
	return func(ctx context.Context) error {
		select {
		case <-time.After(d):
			return err
		case <-ctx.Done():
			return futago.Errorf(futago.CodeUnavailable, "192.0.2.9 did not answer").WithAction("look at it")
		}
	}
}

func TestQuorum(t *testing.T) {
	refused := futago.Errorf(futago.CodeUnavailable, "192.0.2.1:53 cannot be reached").Wrap(errors.New("no route to host")).WithAction("look at routes")
	well, slow, silent, bad := after(time.Millisecond, nil), after(500*time.Millisecond, nil), after(time.Hour, nil), after(time.Millisecond, refused)
	for _, tc := range []struct {
		name  string
		need  int
		looks []func(context.Context) error
		took  time.Duration
		says  string
	}{
		{name: "no targets"},
		{name: "all answer", need: 3, looks: []func(context.Context) error{well, slow, well}, took: 500 * time.Millisecond},
		{name: "enough answer, the others are called off", need: 2, looks: []func(context.Context) error{silent, well, well, slow}, took: time.Millisecond},
		{name: "half, rounded up", looks: []func(context.Context) error{silent, slow, well}, took: 500 * time.Millisecond},
		{
			name: "one too few", need: 2, looks: []func(context.Context) error{silent, well, bad}, took: time.Second,
			says: "1 of 3 targets answer, and 2 must: 192.0.2.9 did not answer, 192.0.2.1:53 cannot be reached: no route to host; " +
				"check this host's cable, switch and router",
		},
		{
			name: "half of three is not one", looks: []func(context.Context) error{bad, well, after(0, errors.New("plain"))}, took: time.Millisecond,
			says: "1 of 3 targets answer, and 2 must: 192.0.2.1:53 cannot be reached: no route to host, plain; check this host's cable, switch and router",
		},
	} {
		t.Run(tc.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ctx, cancel := context.WithTimeout(t.Context(), time.Second)
				defer cancel()
				begin := time.Now()
				err := health.Quorum(tc.need, tc.looks...)(ctx)
				if took := time.Since(begin); took != tc.took {
					t.Errorf("it took %s, want %s", took, tc.took)
				}
				switch {
				case err == nil && tc.says != "":
					t.Error("it went well")
				case err != nil && err.Error() != tc.says:
					t.Errorf("got  %q\nwant %q", err, tc.says)
				}
			})
		})
	}
}
