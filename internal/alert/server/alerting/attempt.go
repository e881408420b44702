package alerting

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/notify"
	"github.com/futago/futago/internal/host/peer"
	managerclock "github.com/futago/futago/internal/manager/clock"
	"github.com/futago/futago/internal/task"
)

// attempt sends a message once.
func attempt(ctx context.Context, courier Courier, cfg *config, d alert.Delivery) alert.Attempt {
	a := alert.Attempt{Channel: d.Channel, Number: d.Number, Routine: d.Number == 0, Only: d.Only, Over: d.Over()}
	channel, traits := cfg.channels[d.Channel], cfg.Traits[d.Channel]
	if channel == nil || traits.Heartbeat > 0 && !a.Routine {
		a.Error, a.Removed = "the channel was removed", true
		return a
	}
	if err := courier.send(ctx, channel, d.Message); err != nil {
		a.Error = strings.ReplaceAll(err.Error(), "\n", "; ") // one line for each server
		if f, ok := errors.AsType[*notify.Failure](err); ok {
			a.Failure, a.Partial, a.Done = f.Failure, f.Partial, f.Done
			if peer.OfStatus(f.Status) == peer.CredentialRefused {
				a.Credential = "url, headers"
			}
			a.Crashed = f.Status == http.StatusInternalServerError
		}
	}
	var c notify.Channel
	if !traits.Job || json.Unmarshal(channel, &c) != nil {
		return a
	}
	for _, n := range d.Alerts {
		if !c.Job.Starts(n) && !slices.Contains(d.Done, n.Part()) {
			a.Done = append(a.Done, n.Skipped())
		}
	}
	return a
}

// minStep is the least change of the date that counts as a step of the clock.
const minStep = time.Second

// clock notices steps of the date by comparing it with the time that has passed.
type clock struct {
	env        task.Env
	date, read time.Time
}

func newClock(env task.Env) *clock { return &clock{env, env.Now().Round(0), time.Now()} }

// follow keeps a step from delaying or hastening what the state waits for.
func (c *clock) follow(state *alert.State) {
	next := newClock(c.env)
	if step := next.date.Sub(c.date) - next.read.Sub(c.read); step.Abs() >= minStep {
		state.Shift(step)
	}
	*c = *next
	if c.date.Sub(c.env.Expiry()) > managerclock.MaxJump { // nothing expires by an unconfirmed clock
		state.ExpireFrom = c.date.Add(expiryGrace)
	}
}
