package agentcmd

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"golang.org/x/sys/windows"

	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/futago"
)

// forAdministrators is an owner and an access list that inherits nothing.
const forAdministrators = "O:BAD:P(A;OICI;FA;;;SY)(A;OICI;FA;;;BA)"

// protectFolder restricts the agent's folder to the system and the administrators, if path is inside it.
// It lies in ProgramData, where any user may create files and folders. So it also fails if another user
// owns the folder, or anything on the way to path.
func protectFolder(path string) error {
	folder := config.AgentDir()
	inside, err := filepath.Rel(folder, path)
	isInside := err == nil && filepath.IsLocal(inside)
	if !isInside {
		return nil
	}
	if err := restrict(folder); err != nil {
		return err
	}
	for ; inside != "."; inside = filepath.Dir(inside) {
		if err := checkOwner(filepath.Join(folder, inside)); err != nil {
			return err
		}
	}
	return nil
}

func restrict(folder string) error {
	if err := os.Mkdir(folder, 0o700); err != nil && !errors.Is(err, fs.ErrExist) {
		return cannotProtect(folder, err)
	}
	if err := checkOwner(folder); err != nil {
		return err
	}
	sd, err := windows.SecurityDescriptorFromString(forAdministrators)
	if err != nil {
		return err
	}
	owner, _, ownerErr := sd.Owner()
	list, _, listErr := sd.DACL()
	if err := errors.Join(ownerErr, listErr); err != nil {
		return err
	}
	const what = windows.OWNER_SECURITY_INFORMATION | windows.DACL_SECURITY_INFORMATION | windows.PROTECTED_DACL_SECURITY_INFORMATION
	if err := windows.SetNamedSecurityInfo(folder, windows.SE_FILE_OBJECT, what, owner, nil, list, nil); err != nil {
		return cannotProtect(folder, err)
	}
	return nil
}

func cannotProtect(path string, err error) error {
	return futago.Errorf(futago.CodeInvalid, "%s cannot be restricted to administrators", path).WithAction("run this as an administrator").Wrap(err)
}

// checkOwner refuses a file or folder of another user, because an owner can always change its access list.
// For a link, it checks both the link and its target.
func checkOwner(path string) error {
	self, err := windows.GetCurrentProcessToken().GetTokenUser()
	if err != nil {
		return err
	}
	for _, flags := range []uint32{windows.FILE_FLAG_OPEN_REPARSE_POINT, 0} {
		owner, err := ownerOf(path, flags)
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		if err != nil {
			return cannotProtect(path, err)
		}
		isPrivileged := owner.IsWellKnown(windows.WinLocalSystemSid) || owner.IsWellKnown(windows.WinBuiltinAdministratorsSid)
		if !isPrivileged && !owner.Equals(self.User.Sid) {
			return futago.Errorf(futago.CodeForbidden, "%s belongs to %s, not to the administrators", path, accountName(owner)).
				WithAction(`remove it; or, if you trust its content, run takeown /a /f "%s"`, path)
		}
	}
	return nil
}

func ownerOf(path string, flags uint32) (*windows.SID, error) {
	name, err := windows.UTF16PtrFromString(path)
	if err != nil {
		return nil, err
	}
	const share = windows.FILE_SHARE_READ | windows.FILE_SHARE_WRITE | windows.FILE_SHARE_DELETE
	h, err := windows.CreateFile(name, windows.READ_CONTROL, share, nil, windows.OPEN_EXISTING, flags|windows.FILE_FLAG_BACKUP_SEMANTICS, 0)
	if err != nil {
		return nil, err
	}
	defer func() { _ = windows.CloseHandle(h) }() // it was only read
	sd, err := windows.GetSecurityInfo(h, windows.SE_FILE_OBJECT, windows.OWNER_SECURITY_INFORMATION)
	if err != nil {
		return nil, err
	}
	owner, _, err := sd.Owner()
	if err == nil && owner == nil {
		err = windows.ERROR_INVALID_OWNER
	}
	return owner, err
}

func accountName(sid *windows.SID) string {
	account, domain, _, err := sid.LookupAccount("")
	if err != nil {
		return sid.String()
	}
	return domain + `\` + account
}
