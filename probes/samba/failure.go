package samba

import (
	"errors"
	"fmt"
	"net"
	"time"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/probes/network"
)

// Stage is a step on the way to a share.
type Stage string

// The stages, in their order.
const (
	StageConnect   Stage = "connect"   // over TCP
	StageAdmission Stage = "admission" // the server serves this host, and has room for it
	StageNegotiate Stage = "negotiate" // the dialect
	StageSession   Stage = "session"   // the user signs in
	StageTree      Stage = "tree"      // the share is there, and the user may have it
	StageType      Stage = "type"      // the share is what it should be
)

// Failure is where a look has ended. It has the server's status, or else the error: a
// [net.OpError] if it is the network's.
type Failure struct {
	Stage  Stage
	Status Status
	Type   Type // of the share, at StageType
	Err    error
}

// Error says what the server answered, or what came between.
func (f *Failure) Error() string {
	switch {
	case f.Stage == StageType:
		return "it is a " + f.Type.String()
	case f.Err == nil:
		return f.Status.String()
	}
	return network.Cause(f.Err).Error()
}

// Unwrap returns the error.
func (f *Failure) Unwrap() error { return f.Err }

// Status is a status code of the server ([MS-ERREF] 2.3.1), or the code of a NetBIOS
// refusal, which is below 0x100.
type Status uint32

const (
	statusPending               Status = 0x00000103
	statusMoreProcessing        Status = 0xC0000016
	statusAccessDenied          Status = 0xC0000022
	statusNoSuchUser            Status = 0xC0000064
	statusWrongPassword         Status = 0xC000006A
	statusLogonFailure          Status = 0xC000006D
	statusAccountRestriction    Status = 0xC000006E
	statusInvalidLogonHours     Status = 0xC000006F
	statusInvalidWorkstation    Status = 0xC0000070
	statusPasswordExpired       Status = 0xC0000071
	statusAccountDisabled       Status = 0xC0000072
	statusInsufficientResources Status = 0xC000009A
	statusNotSupported          Status = 0xC00000BB
	statusBadNetworkName        Status = 0xC00000CC
	statusRequestNotAccepted    Status = 0xC00000D0
	statusLogonTypeDenied       Status = 0xC000015B
	statusAccountExpired        Status = 0xC0000193
	statusPasswordMustChange    Status = 0xC0000224
	statusAccountLocked         Status = 0xC0000234
)

// names are those of [MS-ERREF], to search for.
var names = map[Status]string{
	statusAccessDenied:          "STATUS_ACCESS_DENIED",
	statusNoSuchUser:            "STATUS_NO_SUCH_USER",
	statusWrongPassword:         "STATUS_WRONG_PASSWORD",
	statusLogonFailure:          "STATUS_LOGON_FAILURE",
	statusAccountRestriction:    "STATUS_ACCOUNT_RESTRICTION",
	statusInvalidLogonHours:     "STATUS_INVALID_LOGON_HOURS",
	statusInvalidWorkstation:    "STATUS_INVALID_WORKSTATION",
	statusPasswordExpired:       "STATUS_PASSWORD_EXPIRED",
	statusAccountDisabled:       "STATUS_ACCOUNT_DISABLED",
	statusInsufficientResources: "STATUS_INSUFFICIENT_RESOURCES",
	statusNotSupported:          "STATUS_NOT_SUPPORTED",
	statusBadNetworkName:        "STATUS_BAD_NETWORK_NAME",
	statusRequestNotAccepted:    "STATUS_REQUEST_NOT_ACCEPTED",
	statusLogonTypeDenied:       "STATUS_LOGON_TYPE_NOT_GRANTED",
	statusAccountExpired:        "STATUS_ACCOUNT_EXPIRED",
	statusPasswordMustChange:    "STATUS_PASSWORD_MUST_CHANGE",
	statusAccountLocked:         "STATUS_ACCOUNT_LOCKED_OUT",
}

// String is the number, with its name where it is one of those that are expected here.
func (s Status) String() string {
	if n, ok := names[s]; ok {
		return fmt.Sprintf("%s (0x%08X)", n, uint32(s))
	}
	return fmt.Sprintf("status 0x%02X", uint32(s))
}

// explain says what a failure means for the operator, after the look has taken so long.
func (p Probe) explain(f *Failure, took time.Duration) error {
	wrap := func(code futago.Code, action, format string, args ...any) error {
		return futago.Errorf(code, format, args...).Wrap(f).WithAction("%s", action)
	}
	op, ok := errors.AsType[*net.OpError](f.Err)
	switch {
	case errors.Is(f.Err, unix.ECONNREFUSED):
		return network.Refusedf(f, "start the file server, or see where it listens", "%s takes no connections", p.Server)
	case ok && op.Timeout():
		if f.Stage == StageConnect {
			return wrap(futago.CodeUnavailable, "look whether the host is up, and at the network and firewalls on the way", "%s did not answer within %s", p.Server, took)
		}
		return wrap(futago.CodeUnavailable, "the file server hangs: look at its processes and disks, and start it again", "%s accepts connections and did not answer within %s", p.Server, took)
	case ok && f.Stage == StageConnect:
		return wrap(futago.CodeUnavailable, "look at this host's links, routes and firewall", "%s cannot be reached", p.Server)
	case ok:
		return wrap(futago.CodeUnavailable, "see the file server's log", "the connection to %s has ended", p.Server)
	case errors.Is(f.Err, errNoSMB):
		return wrap(futago.CodeUnavailable, "see which program listens there", "%s is no file server", p.Server)
	}
	return p.refused(f, wrap)
}

// refused explains what the server itself has said.
func (p Probe) refused(f *Failure, wrap func(code futago.Code, action, format string, args ...any) error) error {
	who := "guests"
	if p.User != "" {
		who = "user " + p.User
	}
	switch f.Stage {
	case StageType:
		want := p.Type.String()
		if p.Type == 0 {
			want = "disk or printer"
		}
		return wrap(futago.CodeUnavailable, "see what has changed in the file server's configuration", "share %s on %s is no %s", p.Share, p.Server, want)
	case StageAdmission:
		return wrap(futago.CodeForbidden, "let this host in (hosts allow in smb.conf), and see whether the server is overloaded", "%s serves no connection from here", p.Server)
	case StageNegotiate:
		return wrap(futago.CodeUnavailable, "allow SMB 2 or 3 there", "%s agrees on no version of SMB", p.Server)
	case StageSession:
		action := "check user and password, and let the user sign in from here at any time"
		if p.User == "" {
			action = "give a user and a password, or let guests in (map to guest in smb.conf)"
		}
		return wrap(futago.CodeForbidden, action, "%s does not let %s in", p.Server, who)
	default:
		if f.Status == statusBadNetworkName {
			return wrap(futago.CodeNotFound, "check the name, and that the share is in the server's configuration", "%s has no share %s", p.Server, p.Share)
		}
		return wrap(futago.CodeForbidden, "let them have it (valid users, guest ok in smb.conf)", "%s does not let %s have share %s", p.Server, who, p.Share)
	}
}
