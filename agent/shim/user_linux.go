package shim

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"
	"unsafe"

	"github.com/futago/futago/agent/process"
	"github.com/futago/futago/internal/futago"
)

// user is who runs a command.
type user struct {
	home  string
	login string // shell
	env   []string
	// as is nil for the user of this process.
	as *syscall.Credential
}

// lookTime bounds a look into the host's directory of users, which may be on another host.
const lookTime = 10 * time.Second

func look(name string, args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), lookTime)
	defer cancel()
	out, err := exec.CommandContext(ctx, name, args...).Output()
	return strings.TrimSpace(string(out)), err
}

// passwdLine returns the entry of a user, "" for that of this process. It asks the system's own tool, because
// many users are not in /etc/passwd. That of this process usually is, and the tool costs more than a short job.
func passwdLine(name string) (string, error) {
	if name != "" {
		return look("getent", "passwd", name)
	}
	uid := strconv.Itoa(os.Geteuid())
	local, _ := os.ReadFile("/etc/passwd") // without it, there are no local users
	if line := lineOfUID(string(local), uid); line != "" {
		return line, nil
	}
	return look("getent", "passwd", uid)
}

// lineOfUID returns the first entry with an ID, or "". It skips comments, and the lines that refer to NIS.
func lineOfUID(passwd, uid string) string {
	for line := range strings.Lines(passwd) {
		line = strings.TrimSpace(line)
		f := strings.Split(line, ":")
		if len(f) == 7 && f[2] == uid && !strings.ContainsAny(line[:1], "#+-") {
			return line
		}
	}
	return ""
}

// findUser looks a user up, "" for that of this process.
func findUser(name string) (*user, error) {
	line, err := passwdLine(name)
	f := strings.Split(line, ":")
	switch {
	case name == "" && (err != nil || len(f) < 7): // a container without it, or a user without a name
		return &user{home: os.Getenv("HOME"), login: "/bin/sh"}, nil
	case errors.Is(err, exec.ErrNotFound):
		return nil, futago.Errorf(futago.CodeInvalid, "user %s cannot be looked up", name).WithAction("install getent on this host").Wrap(err)
	case err != nil || len(f) < 7:
		return nil, futago.Errorf(futago.CodeNotFound, "there is no user %s on this host", name).WithAction("create it, or name another one")
	}
	u := &user{home: f[5], login: cmp.Or(f[6], "/bin/sh")}
	u.env = []string{"HOME=" + u.home, "USER=" + f[0], "LOGNAME=" + f[0], "SHELL=" + u.login}
	uid, uerr := strconv.ParseUint(f[2], 10, 32)
	gid, gerr := strconv.ParseUint(f[3], 10, 32)
	if err := errors.Join(uerr, gerr); err != nil {
		return nil, err
	}
	if int(uid) == os.Geteuid() {
		return u, nil
	}
	if os.Geteuid() != 0 {
		return nil, futago.Errorf(futago.CodeForbidden, "the agent is not root and cannot run commands as %s", name).WithAction("leave the user out of the job, or run the agent as root")
	}
	u.as = &syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}
	groups, err := look("id", "-G", name)
	if err != nil {
		return nil, fmt.Errorf("groups of user %s: %w", name, err)
	}
	for s := range strings.FieldsSeq(groups) {
		g, err := strconv.ParseUint(s, 10, 32)
		if err != nil {
			return nil, err
		}
		u.as.Groups = append(u.as.Groups, uint32(g))
	}
	return u, nil
}

// environment is what the user finds, whatever he runs. The agent's own may have secrets,
// such as the password of a proxy, and so it is for the agent's user alone.
func (u *user) environment() []string {
	env := os.Environ()
	if u.as != nil {
		env = slices.DeleteFunc(env, func(v string) bool {
			name, _, _ := strings.Cut(v, "=")
			return name != "PATH" && name != "LANG" && name != "TZ" && !strings.HasPrefix(name, "LC_")
		})
	}
	return append(env, u.env...)
}

// directory is where commands start that were not told where, as cron has it.
func (u *user) directory() string {
	if info, err := os.Stat(u.home); err == nil && info.IsDir() {
		return u.home
	}
	return "/"
}

// shell returns a command that runs a line.
func (u *user) shell(line string, login bool) *exec.Cmd {
	cmd := &exec.Cmd{Path: "/bin/sh", Args: []string{"sh", "-c", line}, SysProcAttr: process.Group()}
	if login {
		// By its name it knows that it is one. Not every shell takes -l.
		cmd.Path, cmd.Args = u.login, []string{"-" + filepath.Base(u.login), "-c", line}
	}
	cmd.SysProcAttr.Credential = u.as
	return cmd
}

// own gives a file to the user.
func (u *user) own(path string) error {
	if u.as == nil {
		return nil
	}
	return os.Chown(path, int(u.as.Uid), int(u.as.Gid))
}

// do calls f with the user's rights. To the kernel these are a thread's own, and this
// thread ends with its goroutine, for it is never unlocked.
func (u *user) do(f func() error) (err error) {
	if u.as == nil {
		return f()
	}
	done := make(chan struct{})
	go func() {
		defer close(done)
		runtime.LockOSThread()
		if err = becomeThread(u.as); err == nil {
			err = f()
		}
	}()
	<-done
	return err
}

// becomeThread changes the user of the calling thread alone, which package syscall avoids.
func becomeThread(c *syscall.Credential) error {
	_, _, errno := syscall.RawSyscall(syscall.SYS_SETGROUPS, uintptr(len(c.Groups)), uintptr(unsafe.Pointer(unsafe.SliceData(c.Groups))), 0)
	if errno == 0 {
		_, _, errno = syscall.RawSyscall(syscall.SYS_SETRESGID, uintptr(c.Gid), uintptr(c.Gid), uintptr(c.Gid))
	}
	if errno == 0 {
		_, _, errno = syscall.RawSyscall(syscall.SYS_SETRESUID, uintptr(c.Uid), uintptr(c.Uid), uintptr(c.Uid))
	}
	if errno != 0 {
		return errno
	}
	return nil
}

func interpreter(command string) string { return cmp.Or(command, "/bin/sh") }

func expand(variable string) string { return "$" + variable }

func scriptSuffix(string) string { return "" }
