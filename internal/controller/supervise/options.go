package supervise

import (
	"errors"
	"io"
	"os"
	"os/exec"
	"os/user"
	"strconv"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/internal/futago"
)

// Options describe the process to start.
type Options struct {
	// Path of the program, with a slash in it, and its arguments without the
	// program itself.
	Path string
	Args []string
	// Env is added to the environment of this process.
	Env []string
	// Files are the descriptors 3, 4, … of the process, in this order. They stay
	// open here.
	Files []*os.File
	// Output gets what the process writes to its standard output and error, from
	// one goroutine. A write that fails is dropped; one that waits stops the
	// process when it has written 64 KiB more. With nil the process inherits
	// ours, and its last line is not known.
	Output io.Writer
	// User is the name of the user to run as, with all his groups; "" for our own.
	User string
	// Capabilities are what the process may keep of our rights when it runs as
	// another user, like [unix.CAP_NET_BIND_SERVICE].
	Capabilities []uintptr
	// NoNewPrivileges: neither the process nor what it starts can gain rights
	// from a program's file, as sudo does.
	NoNewPrivileges bool
	// OOMScoreAdjust, -1000 to 1000, makes the kernel spare the process, or prefer
	// it, when memory runs out. 0 leaves it as ours is. Less than ours needs
	// CAP_SYS_RESOURCE.
	OOMScoreAdjust int
	// Cgroup is how the path of a control group for this process alone begins, see
	// [DelegatedCgroup]. What is in it is killed with the process, even what has
	// left its process group, and what older ones hold is killed at the start.
	// "" for none.
	Cgroup string
}

// command makes what does not depend on the thread that starts the process.
func (o Options) command() (*exec.Cmd, error) {
	cmd := &exec.Cmd{
		Path:   o.Path,
		Args:   append([]string{o.Path}, o.Args...),
		Env:    os.Environ(),
		Stdout: os.Stdout,
		Stderr: os.Stderr,
		SysProcAttr: &syscall.SysProcAttr{
			// An interrupt from the terminal is for the controller, which ends
			// its process in order; and a group can be killed as a whole.
			Setpgid: true,
			// Set last before the program is executed, after the change of user,
			// which would clear it.
			Pdeathsig: unix.SIGKILL,
		},
	}
	if err := o.changeUser(cmd); err != nil {
		return nil, err
	}
	cmd.Env = append(cmd.Env, o.Env...)
	return cmd, nil
}

func (o Options) changeUser(cmd *exec.Cmd) error {
	c, env, err := Credential(o.User)
	if err != nil || c == nil {
		return err
	}
	// Without CAP_KILL the process would start, but could neither be killed nor
	// die with us: the kernel asks for the right to send the parent-death signal too.
	if missing := missingCapabilities(); missing != "" {
		return futago.Errorf(futago.CodeForbidden, "run %s as user %s: this process lacks %s", o.Path, o.User, missing).
			WithAction("start the controller as root with these capabilities, or leave the user out")
	}
	cmd.SysProcAttr.Credential = c
	cmd.SysProcAttr.AmbientCaps = o.Capabilities
	cmd.Env = append(cmd.Env, env...)
	return nil
}

// Credential is what a process needs to run as a user with all his groups, and what it
// finds of him in its environment. It is nil for "" and for the user of this process.
func Credential(name string) (c *syscall.Credential, env []string, err error) {
	if name == "" {
		return nil, nil, nil
	}
	u, err := user.Lookup(name)
	if err != nil {
		return nil, nil, futago.Errorf(futago.CodeNotFound, "there is no user %s to run as", name).Wrap(err).
			WithAction("create it with: useradd --system %s", name)
	}
	uid, err := strconv.ParseUint(u.Uid, 10, 32)
	if err != nil {
		return nil, nil, err
	}
	if int(uid) == os.Geteuid() {
		return nil, nil, nil
	}
	gid, err := strconv.ParseUint(u.Gid, 10, 32)
	if err != nil {
		return nil, nil, err
	}
	ids, err := u.GroupIds()
	if err != nil {
		return nil, nil, futago.Errorf(futago.CodeInternal, "groups of user %s", name).Wrap(err)
	}
	c = &syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}
	for _, id := range ids {
		g, err := strconv.ParseUint(id, 10, 32)
		if err != nil {
			return nil, nil, err
		}
		c.Groups = append(c.Groups, uint32(g))
	}
	return c, []string{"HOME=" + u.HomeDir, "USER=" + u.Username, "LOGNAME=" + u.Username}, nil
}

// missingCapabilities names what this process lacks to have a child that runs as
// another user.
func missingCapabilities() string {
	var have [2]unix.CapUserData
	if err := unix.Capget(&unix.CapUserHeader{Version: unix.LINUX_CAPABILITY_VERSION_3}, &have[0]); err != nil {
		return "its capabilities: " + err.Error()
	}
	var missing []string
	for _, c := range []struct {
		bit  int
		name string
	}{{unix.CAP_SETUID, "CAP_SETUID"}, {unix.CAP_SETGID, "CAP_SETGID"}, {unix.CAP_KILL, "CAP_KILL"}} {
		if have[0].Effective&(1<<c.bit) == 0 {
			missing = append(missing, c.name)
		}
	}
	return strings.Join(missing, ", ")
}

// startError says what to do about a process that could not be started.
func (o Options) startError(err error) error {
	e := futago.Errorf(futago.CodeInternal, "start %s", o.Path).Wrap(err)
	switch {
	case errors.Is(err, os.ErrNotExist):
		e.Code = futago.CodeNotFound
		return e.WithAction("install the program there")
	case errors.Is(err, os.ErrPermission):
		e.Code = futago.CodeForbidden
		return e.WithAction("make it executable for the user it runs as, and give the controller the capabilities that it is to keep")
	}
	return e
}
