package resource

import (
	"cmp"
	"context"
	"errors"
	"time"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/internal/failover/host/observe"
)

// queryTimeout bounds a question to systemd or libvirt. Their silence is no failure of a resource.
const queryTimeout = 10 * time.Second

func unknown(err error) observe.Result { return observe.Result{Detail: err.Error()} }

// Observe implements [observe.Observer]. An address never ends, because each renewal takes it again.
func (f *floating) Observe(context.Context) observe.Result {
	problem := f.State().Problem
	if problem != "" {
		return observe.Result{Detail: problem}
	}
	return observe.Result{Condition: observe.Running}
}

// Observe implements [observe.Observer].
func (m *mount) Observe(context.Context) observe.Result {
	problem := m.State().Problem
	if problem != "" {
		return observe.Result{Condition: observe.Stopped, Detail: problem}
	}
	return observe.Result{Condition: observe.Running}
}

// Observe implements [observe.Observer]. A paused domain, as during a snapshot, has not ended.
func (v *vm) Observe(ctx context.Context) observe.Result {
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	info, err := v.info(ctx, new(commands))
	switch {
	case err != nil:
		return unknown(err)
	case info == nil, info["State"] == vmOff, info["State"] == "crashed":
		return observe.Result{Condition: observe.Stopped, Detail: "domain " + v.domain + " is " + cmp.Or(info["State"], "not defined")}
	}
	return observe.Result{Condition: observe.Running}
}

// Observe implements [observe.Observer].
func (v *virtualService) Observe(context.Context) observe.Result {
	t, err := openTable()
	if err != nil {
		return unknown(err)
	}
	defer t.Close()
	v.mu.Lock()
	defer v.mu.Unlock()
	_, err = t.GetService(v.def.service())
	switch {
	case errors.Is(err, unix.ESRCH) && (v.failure != nil || v.pool == nil): // otherwise keepTable restores it
		return observe.Result{Condition: observe.Stopped, Detail: v.def.String() + " is no longer in the IPVS table"}
	case err != nil:
		return unknown(err)
	}
	return observe.Result{Condition: observe.Running}
}
