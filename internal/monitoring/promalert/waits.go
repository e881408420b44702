package promalert

import (
	"crypto/sha256"
	"encoding/hex"
	"time"

	"github.com/futago/futago/internal/monitoring"
)

// Waits has the Unix second since which each pending series of a rule has been in its result, by
// a hash of its key. It is stored, so that the next leader or revision of the rule continues them.
type Waits map[string]int64

func waitKey(key string) string {
	sum := sha256.Sum256([]byte(key))
	return hex.EncodeToString(sum[:8])
}

// Waits returns those of the pending series. Offset turns the times of evaluations into dates.
func (a Active) Waits(offset time.Duration) Waits {
	w := Waits{}
	for key, s := range a {
		if !s.firing {
			w[waitKey(key)] = s.since.Add(offset).Round(time.Second).Unix()
		}
	}
	return w
}

// Continue prepares [Active.Update] for the series that are new to it. One with an open alert
// is firing, and one with a stored wait continues that.
func (a Active) Continue(found []Firing, open []monitoring.Verdict, stored Waits, offset time.Duration) {
	firing := map[string]bool{}
	for _, v := range open {
		firing[v.Key] = true
	}
	for _, f := range found {
		if _, known := a[f.Key]; known {
			continue
		}
		since, waits := stored[waitKey(f.Key)]
		if waits || firing[f.Key] {
			a[f.Key] = activeSeries{since: time.Unix(since, 0).Add(-offset), firing: firing[f.Key]}
		}
	}
}
