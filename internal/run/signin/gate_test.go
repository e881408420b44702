package signin

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// domain counts failures as Active Directory does.
type domain struct {
	sync.Mutex
	password     string
	broken       int // so many hosts reject everything
	count, worst int
	last         time.Time
}

// round signs in to 20 hosts at once, and returns how many accepted.
func (d *domain) round(ctx context.Context, password string) (accepted int) {
	var all sync.WaitGroup
	for i := range 20 {
		time.Sleep(time.Millisecond)
		all.Go(func() {
			a, err := Begin(ctx, Login{"WinRM", `CORP\futago`, password, fmt.Sprint("win", i)})
			if err != nil {
				return
			}
			time.Sleep(3 * time.Second)
			d.Lock()
			defer d.Unlock()
			if time.Since(d.last) > 30*time.Minute {
				d.count = 0
			}
			if password == d.password && i >= d.broken {
				d.count, accepted = 0, accepted+1
			} else {
				d.count, d.last, err = d.count+1, time.Now(), errors.New("rejected "+password)
			}
			d.worst = max(d.worst, d.count)
			_ = a.End(err, true)
		})
	}
	all.Wait()
	time.Sleep(time.Minute)
	return accepted
}

const account = `WinRM corp\futago`

func TestWrongPasswordRests(t *testing.T) {
	for _, initial := range []string{"outdated", "current"} {
		synctest.Test(t, func(t *testing.T) {
			g, d := &Gate{}, &domain{password: initial}
			ctx := g.With(t.Context(), Routine)
			d.round(ctx, "outdated")
			d.password = "current"
			for range 300 {
				d.round(ctx, "outdated")
			}
			if problem := g.Accounts()[account]; d.worst > 4 || !strings.Contains(problem, "rejected") || strings.Contains(problem, "outdated") {
				t.Errorf("%d failures in a row; the problem is %q", d.worst, problem)
			}
			accepted := d.round(ctx, "current")
			if problem, known := g.Accounts()[account]; accepted != 20 || !known || problem != "" {
				t.Errorf("%d accept the new password; %v", accepted, g.Accounts())
			}
		})
	}
}

func TestBrokenHostsStopNoOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g, d := &Gate{}, &domain{password: "current", broken: 3}
		ctx := g.With(t.Context(), Routine)
		for i := range 200 {
			if accepted := d.round(ctx, "current"); i > 11 && accepted != 17 || g.Accounts()[account] == "" {
				t.Fatalf("round %d: %d accepted; %v", i, accepted, g.Accounts())
			}
		}
	})
}

func TestRetryEndsTheRest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g, d := &Gate{}, &domain{password: "disabled"}
		d.round(g.With(t.Context(), Test), "current")
		if len(g.Accounts()) > 0 {
			t.Errorf("a test raises %v", g.Accounts())
		}
		d.password = "current"
		a, err := Begin(g.With(t.Context(), Retry), Login{"WinRM", `corp\futago`, "current", "win7"})
		if err = a.End(err, false); err != nil || d.round(g.With(t.Context(), Routine), "current") != 20 {
			t.Errorf("the rest continues: %v", err)
		}
	})
}

func TestReturnToAnEarlierPassword(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g, d := &Gate{}, &domain{password: "current"}
		for _, password := range []string{"current", "mistyped", "current", "mistyped", "current"} {
			for range 12 {
				d.round(g.With(t.Context(), Routine), password)
			}
			if healthy := g.Accounts()[account] == ""; healthy != (password == "current") {
				t.Fatalf("with %s: %v", password, g.Accounts())
			}
		}
	})
}

func TestNewLeaderContinuesTheRest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		first, second, third, d := &Gate{}, &Gate{}, &Gate{}, &domain{password: "current"}
		d.round(first.With(t.Context(), Routine), "outdated")
		before := d.worst
		second.Inherit(first.Rounds())
		for range 30 {
			d.round(second.With(t.Context(), Routine), "outdated")
		}
		if d.worst != before+1 {
			t.Errorf("%d failures before the failover, and %d after it", before, d.worst)
		}
		third.Inherit(second.Rounds())
		if n := d.round(third.With(t.Context(), Routine), "current"); n != 20 || len(third.Rounds()) > 0 {
			t.Errorf("%d hosts accepted the corrected password; rounds %v", n, third.Rounds())
		}
	})
}

func TestHarmlessRejectionRestsForAMinute(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, login := new(Gate).With(t.Context(), Routine), Login{"postgres", "futago", "wrong", "localhost"}
		for minute := range 20 {
			a, err := Begin(ctx, login)
			if err != nil {
				t.Fatalf("after %d minutes: %v", minute, err)
			}
			a.LocksNothing()
			_ = a.End(errors.New("rejected"), true)
			if _, err := Begin(ctx, login); err == nil {
				t.Fatal("a second check tries the password at once")
			}
			time.Sleep(time.Minute)
		}
	})
}
