package health

import (
	"context"
	"errors"
	"strings"
	"sync"

	"github.com/futago/futago/internal/futago"
)

// Quorum makes one look out of several, each at another thing that stands for
// the world outside. It goes well when at least need of them do; 0 is half of
// them, rounded up. They are made at the same time, and those that do not matter
// any more are called off. The error repeats those of the looks that failed, and
// so names who did not answer.
func Quorum(need int, looks ...func(ctx context.Context) error) func(ctx context.Context) error {
	if need <= 0 {
		need = (len(looks) + 1) / 2
	}
	return func(ctx context.Context) error {
		ctx, enough := context.WithCancel(ctx)
		defer enough()
		errs := make([]error, len(looks))
		well := make(chan struct{}, len(looks))
		var all sync.WaitGroup
		for i, look := range looks {
			all.Go(func() {
				if errs[i] = look(ctx); errs[i] != nil {
					return
				}
				well <- struct{}{}
				if len(well) >= need {
					enough()
				}
			})
		}
		all.Wait()
		if len(well) >= need {
			return nil
		}
		var missing []string
		for _, err := range errs {
			if err != nil {
				missing = append(missing, withoutAction(err))
			}
		}
		return futago.Errorf(futago.CodeUnavailable, "%d of %d targets answer, and %d must: %s", len(well), len(looks), need, strings.Join(missing, ", ")).
			WithAction("check this host's cable, switch and router")
	}
}

// withoutAction leaves out what to do about one target: nothing, as long as others answer.
func withoutAction(err error) string {
	if e, ok := errors.AsType[*futago.Error](err); ok {
		bare := *e
		bare.Action = ""
		return bare.Error()
	}
	return err.Error()
}
