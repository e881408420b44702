package objectapi

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/notify"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/service"
)

// checkRouteStarts refuses a route that adds or changes a way to a channel which the account could not fire itself.
func (v limited) checkRouteStarts(ctx context.Context, doc json.RawMessage) error {
	if v.Role.Grants("channels", access.Write) { // it can start any unit through them
		return nil
	}
	var next, old alert.Route
	if err := json.Unmarshal(doc, &next); err != nil {
		return futago.Errorf(futago.CodeInvalid, "the route is not valid").Wrap(err)
	}
	if err := readStored(ctx, v.next, alert.Routes, next.Name, &old); err != nil {
		return err
	}
	names := slices.Clone(next.Channels)
	for _, step := range next.Escalate {
		names = append(names, step.Channels...)
	}
	for _, name := range names {
		same, err := sameJSON(towards(old, name), towards(next, name))
		if err == nil && !same {
			err = v.mayFire(ctx, name)
		}
		if err != nil {
			return fmt.Errorf("route %s: %w", next.Name, err)
		}
	}
	return nil
}

// towards returns the part of a route that decides what one channel gets, and when.
func towards(r alert.Route, channel string) alert.Route {
	only := func(names []string) []string {
		return access.Filter(names, func(n string) bool { return n == channel })
	}
	steps := r.Escalate
	r.Description, r.Channels, r.Escalate = "", only(r.Channels), nil
	for _, step := range steps {
		step.Channels = only(step.Channels)
		if len(step.Channels) > 0 {
			r.Escalate = append(r.Escalate, step)
		}
	}
	return r
}

// sameJSON compares routes as they are stored, where an empty list equals a missing one.
func sameJSON(a, b alert.Route) (bool, error) {
	first, err := json.Marshal(a)
	if err != nil {
		return false, err
	}
	second, err := json.Marshal(b)
	return bytes.Equal(first, second), err
}

// mayFire refuses a job channel or a command channel that the account could not test.
func (v limited) mayFire(ctx context.Context, channel string) error {
	var c notify.Channel
	if err := readStored(ctx, v.next, notify.Channels, channel, &c); err != nil {
		return err
	}
	if c.Command != nil && !v.Role.Grants("channels", access.Operate) {
		return fmt.Errorf("this would run a command: %w", v.Role.Deny("operate channels"))
	}
	if c.Job != nil {
		if err := v.jobs.MayStart(ctx, c.Job.Unit); err != nil {
			return fmt.Errorf("this would start a job: %w", err)
		}
	}
	return nil
}

// readStored leaves the value as it is if the object does not exist.
func readStored[T any](ctx context.Context, from service.Objects, k *resource.Declaration[T], name string, value *T) error {
	stored, err := from.GetObject(ctx, k, name)
	if futago.CodeOf(err) == futago.CodeNotFound {
		return nil
	}
	if err != nil {
		return err
	}
	return json.Unmarshal(stored.Value, value)
}
