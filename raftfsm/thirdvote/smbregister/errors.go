package smbregister

import (
	"errors"
	"fmt"
	"io/fs"

	smb2 "github.com/cloudsoda/go-smb2"

	"github.com/futago/futago/internal/futago"
)

// Statuses of a server, see [MS-ERREF] 2.3.1.
const (
	statusSharingViolation   = 0xC0000043
	statusQuotaExceeded      = 0xC0000044
	statusNoSuchUser         = 0xC0000064
	statusWrongPassword      = 0xC000006A
	statusLogonFailure       = 0xC000006D
	statusAccountRestriction = 0xC000006E
	statusInvalidLogonHours  = 0xC000006F
	statusInvalidWorkstation = 0xC0000070
	statusPasswordExpired    = 0xC0000071
	statusAccountDisabled    = 0xC0000072
	statusDiskFull           = 0xC000007F
	statusWriteProtected     = 0xC00000A2
	statusBadNetworkName     = 0xC00000CC
	statusDirectoryNotEmpty  = 0xC0000101
	statusLogonTypeDenied    = 0xC000015B
	statusAccountExpired     = 0xC0000193
	statusPasswordMustChange = 0xC0000224
	statusAccountLocked      = 0xC0000234
)

// status is the server's answer in err, 0 if there is none. Some answers the
// library turns into errors of the file system.
func status(err error) uint32 {
	if e, ok := errors.AsType[*smb2.ResponseError](err); ok {
		return e.Code
	}
	return 0
}

// answered reports whether the server has answered, so that the connection is in
// order: with success, or with one of the refusals that belong to an operation.
func answered(err error) bool {
	switch status(err) {
	case statusDirectoryNotEmpty, statusDiskFull, statusQuotaExceeded, statusSharingViolation, statusWriteProtected:
		return true
	}
	return err == nil || errors.Is(err, fs.ErrExist) || errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrPermission) ||
		futago.CodeOf(err) == futago.CodeCorrupt
}

// explain says what the cause means for the operator.
func (r *Register) explain(err error) error {
	if err == nil {
		return nil
	}
	if _, ok := errors.AsType[*futago.Error](err); ok {
		return err
	}
	host, account := r.address.server(), r.address.User
	wrap := func(code futago.Code, action, format string, args ...any) error {
		return futago.Errorf(code, format, args...).Wrap(err).WithAction("%s", action)
	}
	const move = "give the register its new password: futago witness move --to with the same address"
	switch status(err) {
	case statusLogonFailure, statusWrongPassword, statusNoSuchUser:
		return wrap(futago.CodeUnauthorized, move, "%s refuses user %s or the password", host, account)
	case statusPasswordExpired, statusPasswordMustChange:
		return wrap(futago.CodeUnauthorized, move, "the password of user %s at %s has expired", account, host)
	case statusAccountDisabled, statusAccountLocked, statusAccountExpired, statusAccountRestriction,
		statusInvalidLogonHours, statusInvalidWorkstation, statusLogonTypeDenied:
		return wrap(futago.CodeUnauthorized, "let this user sign in from the managers at any time", "%s rejects the login of user %s", host, account)
	case statusBadNetworkName:
		return wrap(futago.CodeNotFound, "check the name, and that the share is exported", "%s has no share %s", host, r.address.Share)
	case statusDiskFull, statusQuotaExceeded:
		return wrap(futago.CodeStorageFull, "free some space there, or raise the user's quota", "share %s on %s is full", r.address.Share, host)
	case statusSharingViolation:
		return wrap(futago.CodeUnavailable, "keep backups and virus scanners out of this directory", "another program holds a file in %s", r.address)
	}
	if errors.Is(err, fs.ErrPermission) || status(err) == statusWriteProtected {
		return wrap(futago.CodeForbidden, "let this user create, rename and remove there, and export the share for writing",
			"user %s may not write in %s/%s on %s", account, r.address.Share, r.address.Dir, host)
	}
	return fmt.Errorf("share on %s: %w", host, err)
}

// outcome joins what an error means for the caller with its cause.
func outcome(kind, cause error) error { return fmt.Errorf("%w: %w", kind, cause) }
