package notify

import (
	"errors"
	"net/http"
	"slices"

	"github.com/futago/futago/internal/alert"
)

// eachAlert sends the alerts that earlier attempts left, each on its own. One that is refused
// does not stop the others; a receiver that is busy or out of order does.
func (l *letter) eachAlert(send func(alert.Notice) error) error {
	done := slices.Clone(l.Done)
	var result *Failure
	for _, n := range l.Alerts {
		if slices.Contains(l.Done, n.Part()) {
			continue
		}
		err := send(n)
		if err == nil {
			done = append(done, n.Part())
			continue
		}
		f, ok := errors.AsType[*Failure](err)
		if !ok {
			f = &Failure{Err: err}
		}
		if result == nil || !f.Permanent {
			result = f
		}
		if !f.Permanent && (f.Status == 0 || f.Status == http.StatusTooManyRequests || f.Status > http.StatusInternalServerError || f.RetryAfter > 0) {
			break
		}
	}
	if result == nil {
		return nil
	}
	result.Done = done
	return result
}
