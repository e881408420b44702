package fileserver

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// life runs a watch whose looks fail where the script has a letter f, hang where it has an
// h, and are well where it has a dot; then all fail. It returns what happened, with the
// second in which it did.
func life(t *testing.T, script string, retries int, during func(pause chan<- bool, stop func())) (failed bool, story string) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		begin, looks := time.Now(), 0
		var b strings.Builder
		note := func(format string, args ...any) {
			fmt.Fprintf(&b, "%d:%s ", int(time.Since(begin).Seconds()), fmt.Sprintf(format, args...))
		}
		pause := make(chan bool)
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		w := watch{
			interval: 10 * time.Second, timeout: 25 * time.Second, retries: retries, pause: pause,
			failed: func(_ error, n int) { note("failed%d", n) }, well: func(after int) { note("well%d", after) }, paused: func(p bool) { note("paused=%t", p) },
			look: func(ctx context.Context) error {
				looks++
				if looks > len(script) || script[looks-1] == 'f' {
					return errors.New("down")
				}
				if script[looks-1] == 'h' {
					<-ctx.Done()
					return ctx.Err()
				}
				return nil
			},
		}
		go during(pause, cancel)
		failed = w.run(ctx)
		note("end")
		story = b.String()
	})
	return failed, story
}

func nothing(chan<- bool, func()) {}

func TestWatch(t *testing.T) {
	for _, c := range []struct {
		script string
		during func(chan<- bool, func())
		want   string
	}{
		{"..", nothing, "0:well0 20:failed1 30:failed2 40:failed3 40:end "},
		{"ff.ff.", nothing, "0:failed1 10:failed2 20:well2 30:failed1 40:failed2 50:well2 60:failed1 70:failed2 80:failed3 80:end "},
		{"hhh", nothing, "25:failed1 50:failed2 75:failed3 75:end "}, // the next begins at once
		{"", func(p chan<- bool, stop func()) {
			time.Sleep(15 * time.Second)
			p <- true
			time.Sleep(time.Hour)
			p <- true
			p <- false
			time.Sleep(5 * time.Second)
			stop()
		}, "0:failed1 10:failed2 15:paused=true 3615:paused=false 3615:failed1 3620:end "},
		{"h", func(p chan<- bool, stop func()) { // a pause does not wait for the look under way
			time.Sleep(5 * time.Second)
			p <- true
			time.Sleep(time.Minute)
			stop()
		}, "5:paused=true 65:end "},
		{"h", func(_ chan<- bool, stop func()) { time.Sleep(5 * time.Second); stop() }, "5:end "},
	} {
		failed, got := life(t, c.script, 3, c.during)
		if got != c.want || failed != strings.Contains(got, "failed3") {
			t.Errorf("%q: failed %t\n got %s\nwant %s", c.script, failed, got, c.want)
		}
	}
}
