package nfs

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"time"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/probes/network"
)

// Stage is a step on the way to a directory.
type Stage string

// The stages. Those of the mount protocol come between a call that does nothing and the
// attributes.
const (
	StagePortMapper   Stage = "port-mapper"  // it answers
	StageRegistration Stage = "registration" // it knows the program
	StageConnect      Stage = "connect"      // the server takes connections
	StageNull         Stage = "null"         // it answers a call that does nothing
	StageMount        Stage = "mount"        // the directory is exported, to this host too
	StageAttributes   Stage = "attributes"   // it can be used
)

// Failure is where a look has ended. It has the server's status, or else the error: a
// [net.OpError] if it is the network's.
type Failure struct {
	Stage Stage
	Port  uint16 // that was asked
	// Program and Version are what the port mapper or the mount protocol was asked for.
	Program, Version uint32
	Status           Status
	Err              error
}

var errNotRegistered = errors.New("program not registered")

// Error says what the server answered, or what came between.
func (f *Failure) Error() string {
	if f.Err == nil {
		return f.Status.String()
	}
	return network.Cause(f.Err).Error()
}

// Unwrap returns the error.
func (f *Failure) Unwrap() error { return f.Err }

// Status is a status of the mount protocol or of NFS. What they have in common has the
// same numbers.
type Status uint32

const (
	statusNotPermitted Status = 1
	statusNoEntry      Status = 2
	statusAccess       Status = 13
	statusStale        Status = 70
	statusLater        Status = 10008
	statusGrace        Status = 10013
	statusSecurity     Status = 10016
	statusMinorVersion Status = 10021
)

var names = map[Status]string{
	statusNotPermitted: "not permitted", statusNoEntry: "no such directory", 5: "input or output error", statusAccess: "access denied",
	20: "not a directory", 22: "invalid argument", 63: "name too long", statusStale: "stale file handle",
	10004: "not supported", 10006: "server fault", statusLater: "try again later", statusGrace: "in its grace period",
	statusSecurity: "wrong security", statusMinorVersion: "no NFS 4.0",
}

// String is what the status means, with its number.
func (s Status) String() string {
	if n, ok := names[s]; ok {
		return fmt.Sprintf("%s (status %d)", n, uint32(s))
	}
	return fmt.Sprintf("status %d", uint32(s))
}

// explain says what a failure means for the operator, after the look has taken so long.
func (p Probe) explain(f *Failure, took time.Duration) error {
	wrap := func(code futago.Code, action, format string, args ...any) error {
		return futago.Errorf(code, format, args...).Wrap(f).WithAction("%s", action)
	}
	at := netip.AddrPortFrom(p.Server, f.Port)
	var what, restart string
	switch f.Stage {
	case StagePortMapper:
		what, restart = "the port mapper", "start it (rpcbind) and then the NFS server, which tells it of itself"
	case StageMount:
		what, restart = "the mount service", "start the NFS server again"
	default:
		what, restart = "the NFS server", "start the NFS server, or see where it listens"
	}
	op, ok := errors.AsType[*net.OpError](f.Err)
	call, refused := errors.AsType[rpcError](f.Err)
	switch {
	case errors.Is(f.Err, unix.ECONNREFUSED):
		if p.Port == 0 && f.Stage != StagePortMapper {
			return network.Refusedf(f, restart, "%s does not listen at %s, where the port mapper has it", what, at)
		}
		return network.Refusedf(f, restart, "%s does not listen at %s", what, at)
	case ok && op.Timeout():
		return wrap(futago.CodeUnavailable, "look whether the host is up and its processes and disks hang, and at firewalls on the way", "%s at %s did not answer within %s", what, at, took)
	case ok && op.Op == "dial":
		return wrap(futago.CodeUnavailable, "look at this host's links, routes and firewall", "%s at %s cannot be reached", what, at)
	case ok:
		return wrap(futago.CodeUnavailable, "see the log of the NFS server", "the connection to %s at %s has ended", what, at)
	case errors.Is(f.Err, errGarbage):
		return wrap(futago.CodeUnavailable, "see which program listens there", "what listens at %s is not %s", at, what)
	case f.Stage == StageRegistration:
		name := "NFS"
		if f.Program == programMount {
			name = "the mount protocol"
		}
		return wrap(futago.CodeUnavailable, "start the NFS server, again if the port mapper was started after it", "the port mapper of %s does not know %s version %d", p.Server, name, f.Version)
	case call.stranger:
		return wrap(futago.CodeForbidden, "run this as root, or allow calls from all ports there (insecure in /etc/exports)", "%s at %s refuses a call", what, at)
	case refused:
		return wrap(futago.CodeUnavailable, "see which versions of NFS the server has, and its log", "%s at %s refuses a call", what, at)
	}
	return p.refused(f, wrap)
}

// refused explains a status.
func (p Probe) refused(f *Failure, wrap func(code futago.Code, action, format string, args ...any) error) error {
	switch f.Status {
	case statusNoEntry, statusNotPermitted, statusAccess, statusSecurity:
		code := futago.CodeForbidden
		if f.Status == statusNoEntry {
			code = futago.CodeNotFound
		}
		return wrap(code, "see what it exports to whom (/etc/exports), and whether the disk there is mounted", "%s does not export %s to this host", p.Server, p.Directory)
	case statusMinorVersion:
		return wrap(futago.CodeInvalid, "allow NFS 3 or 4 there", "%s has neither NFS 3 nor 4.0 to 4.2", p.Server)
	default:
		return wrap(futago.CodeUnavailable, "see the log of the NFS server, and the disk below the directory", "%s exports %s and does not serve it", p.Server, p.Directory)
	}
}
