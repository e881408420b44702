package notify

import (
	"errors"
	"net/http"
	"slices"

	"github.com/futago/futago/internal/alert"
	neighbour "github.com/futago/futago/internal/host/peer"
)

// eachAlert is eachPart with one alert in each.
func (l *letter) eachAlert(send func(alert.Notice) error) error {
	parts := slices.Collect(slices.Chunk(l.Alerts, 1))
	return l.eachPart(parts, func(part []alert.Notice) error { return send(part[0]) })
}

// eachPart sends the parts that earlier attempts left, each on its own. One that is refused
// does not stop the others; a receiver that is busy or out of order does.
func (l *letter) eachPart(parts [][]alert.Notice, send func([]alert.Notice) error) error {
	done := slices.Clone(l.Done)
	var result *Failure
	for _, part := range parts {
		if slices.Contains(l.Done, part[0].Part()) {
			continue
		}
		err := send(part)
		if err == nil {
			for _, n := range part {
				done = append(done, n.Part())
			}
			continue
		}
		f, ok := errors.AsType[*Failure](err)
		if !ok {
			f = &Failure{Err: err}
		}
		isRefused := f.Verdict == neighbour.Refused
		if result == nil || !isRefused {
			result = f
		}
		mayBeOfThePart := isRefused || f.Verdict == neighbour.Down && f.Status != 0 && f.Status <= http.StatusInternalServerError
		if !mayBeOfThePart {
			break
		}
	}
	if result == nil {
		return nil
	}
	result.Done = done
	return result
}
