package console

import (
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
)

func TestHandlingRewordsPartsAndNoNames(t *testing.T) {
	since := time.Date(2027, 1, 8, 0, 0, 0, 0, time.UTC)
	for want, a := range map[string]alert.Alert{
		"Nobody was notified":             {Priority: alert.Critical, Withheld: "no route matches"},
		"flapping, Nobody was notified":   {Priority: alert.Critical, Withheld: "no route matches", Flapping: true},
		"acknowledged by closed":          {Priority: alert.Critical, Withheld: "no route matches", Ack: &alert.Ack{Owner: "closed"}},
		"resolved after 1m0s":             {Priority: alert.Removed, Ending: alert.Closed, Since: since, ChangedAt: since.Add(time.Minute)},
		"resolved after 0s, not notified": {Priority: alert.OK, Withheld: "no route matches"},
	} {
		got, unrouted := handlingOf(&a)
		if got != want || unrouted != (a.Open() && a.Ack == nil) {
			t.Errorf("got %q and unrouted=%t, want %q", got, unrouted, want)
		}
	}
}
