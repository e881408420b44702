// Package resource starts and stops what a failover group consists of: floating addresses,
// scripts, units of systemd, file systems, virtual services. It does what it is told; when, and
// in which order, is for internal/failover/host to say.
//
// A new kind of resource is a file of its own with a function like the others in kinds,
// and a line there. It also implements observe.Observer and observe.Prober.
package resource

import (
	"context"
	"log/slog"
	"os"
	"slices"
	"strings"

	"github.com/futago/futago/internal/failover/host/observe"
	"github.com/futago/futago/internal/failover/verdict"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
)

// Resource is one thing on this host that a group starts and stops. Start, Stop and Force
// are called one at a time, but for one: a call that has not returned when its context ended
// may still hang when the next begins. State may be called at any time, and returns at once.
type Resource interface {
	// Find looks for what an earlier process of this program has started, and takes it up
	// when all of it runs. Otherwise what is left has to be stopped.
	Find(ctx context.Context) (runs bool)
	// Start returns when it runs. After an error, part of it may: stop it.
	Start(ctx context.Context) error
	// Stop stops it in order. Without an error nothing of it is left on this host. It is no
	// error when it does not run. What others have started, for which Start has refused, stays.
	Stop(ctx context.Context) error
	// Force stops it by all means that spare the rest of the host, without regard for what it
	// does. Without an error nothing of it is left.
	Force(ctx context.Context) error
	State() State
}

// State is what is known of a resource that runs.
type State struct {
	// PID is the process that monitors watch, 0 for none.
	PID int
	// Problem says what is wrong with it, "" for nothing.
	Problem string
	// ExitReason is why its process exits, if that has given a reason.
	ExitReason string
	// Verdict is what the sambamon and nfsmon commands of its script have found.
	Verdict verdict.State
}

// Leased is a resource that the kernel itself ends with the right to it.
type Leased interface {
	// Hold lets it go on until a moment of the monotonic clock. It returns at once.
	Hold(until controllerlink.Instant)
}

// Changeable is a resource that can take another definition while it runs.
type Changeable interface {
	// Change makes what runs into what is defined, and disturbs nobody who uses it. After an
	// error the resource has to be stopped, and started as it is defined then.
	Change(ctx context.Context, def futago.GroupResource) error
}

// Env is what a resource knows of its host and its group.
type Env struct {
	Group    string
	Resource string
	Host     futago.MemberID
	// Home tells that this host is the group's preferred one.
	Home  bool
	Event futago.GroupEvent
	// Restart tells that the resource has run here under the current grant.
	Restart bool
	// Failed reports whether a mount or drbd resource of the group has failed.
	Failed func() bool
	// Dir holds what a later process of this program has to know. It need not survive the
	// host's next start.
	Dir string
	// Cgroup is how the paths of control groups begin, see [supervise.DelegatedCgroup]; "" for
	// none.
	Cgroup string
	Logger *slog.Logger
}

// kinds make a resource from its definition, or nil when it is of another kind.
var kinds = []func(Env, *futago.GroupResource) Resource{newAddress, newExec, newUnit, newMount, newVM, newAgent, newMirror, newVirtualService}

// Every kind is observed.
var _ = []observe.Observer{(*floating)(nil), (*execution)(nil), (*unit)(nil), (*mount)(nil), (*vm)(nil), (*agent)(nil), (*mirrored)(nil), (*virtualService)(nil)}

// New returns the resource that is defined. It starts nothing.
func New(e Env, def futago.GroupResource) (Resource, error) {
	e.Resource = def.Name
	if e.Logger == nil {
		e.Logger = slog.New(slog.DiscardHandler)
	}
	e.Logger = e.Logger.With("group", e.Group, "resource", def.Name)
	for _, kind := range kinds {
		if r := kind(e, &def); r != nil {
			return r, nil
		}
	}
	return nil, futago.Errorf(futago.CodeIncompatible, "resource %s of group %s is of a kind that this version does not know", def.Name, e.Group).
		WithAction("install the same version of Futago on both hosts")
}

// key names the resource on this host. A plus sign is in no name.
func (e *Env) key() string { return e.Group + "+" + e.Resource }

// environment is what scripts find.
func (e *Env) environment() []string {
	disk, server := "SUCCESS", "OTHER"
	if e.Failed != nil && e.Failed() {
		disk = "FAILURE"
	}
	if e.Home {
		server = "HOME"
	}
	return slices.Concat(os.Environ(), e.marks(), []string{
		"CLP_EVENT=" + strings.ToUpper(string(e.Event)), "CLP_DISK=" + disk, "CLP_SERVER=" + server, "FUTAGO_HOST=" + string(e.Host),
	})
}

// marks are the part of the environment that tells whose a process is, also where several
// managers share a host.
func (e *Env) marks() []string {
	return []string{"FUTAGO_GROUP=" + e.Group, "FUTAGO_RESOURCE=" + e.Resource, "FUTAGO_GROUPS_DIR=" + e.Dir}
}
