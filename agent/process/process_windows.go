package process

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"syscall"
	"time"
	"unsafe"

	"golang.org/x/sys/windows"
)

// Find returns the identity of a running process. [os.ErrProcessDone] tells that there is none.
func Find(pid int) (ID, error) {
	h, err := windows.OpenProcess(windows.PROCESS_QUERY_LIMITED_INFORMATION|windows.SYNCHRONIZE, false, uint32(pid))
	// The number may belong to a process of the system now, which lets nobody look.
	if errors.Is(err, windows.ERROR_INVALID_PARAMETER) || errors.Is(err, windows.ERROR_ACCESS_DENIED) {
		return ID{}, fmt.Errorf("process %d: %w", pid, os.ErrProcessDone)
	}
	if err != nil {
		return ID{}, err
	}
	defer func() { _ = windows.CloseHandle(h) }()
	var created, exited, kernel, user windows.Filetime
	if err := windows.GetProcessTimes(h, &created, &exited, &kernel, &user); err != nil {
		return ID{}, err
	}
	// The exit time is undefined while a process runs, and any exit code can be a real one.
	state, err := windows.WaitForSingleObject(h, 0)
	if err != nil {
		return ID{}, err
	}
	if state == windows.WAIT_OBJECT_0 { // it has exited, but a handle is still open
		return ID{}, fmt.Errorf("process %d: %w", pid, os.ErrProcessDone)
	}
	return ID{pid, strconv.FormatInt(created.Nanoseconds(), 10)}, nil
}

// SameBoot reports whether the host has not been started again since the process was, as
// far as the clock was not set meanwhile.
func (id ID) SameBoot() bool {
	created, err := strconv.ParseInt(id.Started, 10, 64)
	return err == nil && time.Since(time.Unix(0, created)) < windows.DurationSinceBoot()
}

// family is the job object of this process, see [Lead].
var family windows.Handle

// Lead makes this process the head of a family: whoever it starts from now on is in the
// same job object.
func Lead() (err error) {
	if family, err = windows.CreateJobObject(nil, nil); err == nil {
		err = windows.AssignProcessToJobObject(family, windows.CurrentProcess())
	}
	if err != nil {
		return fmt.Errorf("job object: %w", err)
	}
	return nil
}

// members returns the other processes of the job object, some of them when there are very
// many.
func members() (all []int) {
	var list struct { // JOBOBJECT_BASIC_PROCESS_ID_LIST
		assigned, count uint32
		ids             [4096]uintptr
	}
	err := windows.QueryInformationJobObject(family, windows.JobObjectBasicProcessIdList, uintptr(unsafe.Pointer(&list)), uint32(unsafe.Sizeof(list)), nil)
	if err != nil && !errors.Is(err, windows.ERROR_MORE_DATA) {
		return nil
	}
	for _, id := range list.ids[:list.count] {
		if int(id) != os.Getpid() {
			all = append(all, int(id))
		}
	}
	return all
}

func kill(pid int) {
	h, err := windows.OpenProcess(windows.PROCESS_TERMINATE, false, uint32(pid))
	if err != nil {
		return // it has ended
	}
	_ = windows.TerminateProcess(h, 1)
	_ = windows.CloseHandle(h)
}

// Detached lets a process outlive this one: it gets a console of its own, without a window.
func Detached() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{CreationFlags: windows.CREATE_NO_WINDOW | windows.CREATE_NEW_PROCESS_GROUP}
}

// Group makes a process the leader of a group, see [AskGroup].
func Group() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{CreationFlags: windows.CREATE_NEW_PROCESS_GROUP}
}

// AskGroup asks the group that a process leads to end, by Ctrl-Break. Programs without a
// console do not hear it.
func AskGroup(pid int) { _ = windows.GenerateConsoleCtrlEvent(windows.CTRL_BREAK_EVENT, uint32(pid)) }

// KillGroup kills a process; what it has started can only be found by who holds the job
// object.
func KillGroup(leader ID) {
	if leader.Alive() {
		kill(leader.PID)
	}
}

// event is what a process waits for that may be asked to end its work.
func (id ID) event() (*uint16, error) {
	return windows.UTF16PtrFromString(fmt.Sprintf(`Global\futago-%d-%s`, id.PID, id.Started))
}

// Ask tells a process that uses [Asked] to end its work.
func Ask(id ID) error {
	name, err := id.event()
	if err != nil {
		return err
	}
	h, err := windows.OpenEvent(windows.EVENT_MODIFY_STATE, false, name)
	if err != nil {
		return err
	}
	return errors.Join(windows.SetEvent(h), windows.CloseHandle(h))
}

// Asked returns a channel that gets an element when somebody wants this process to end
// its work.
func Asked() (<-chan struct{}, error) {
	name, err := Self().event()
	if err != nil {
		return nil, err
	}
	h, err := windows.CreateEvent(nil, 0, 0, name)
	if err != nil {
		return nil, fmt.Errorf("event: %w", err)
	}
	asked := make(chan struct{}, 1)
	go func() {
		for {
			if s, err := windows.WaitForSingleObject(h, windows.INFINITE); err != nil || s != windows.WAIT_OBJECT_0 {
				return
			}
			select {
			case asked <- struct{}{}:
			default:
			}
		}
	}()
	return asked, nil
}

// Children starts processes and takes note of their ends. The zero value is ready; it is
// safe for concurrent use.
type Children struct{}

// Start starts a process. The channel gets one element, its end.
func (c *Children) Start(cmd *exec.Cmd) (pid int, end <-chan Exit, err error) {
	if err := cmd.Start(); err != nil {
		return 0, nil, err
	}
	exit := make(chan Exit, 1)
	go func() {
		if err := cmd.Wait(); cmd.ProcessState == nil {
			exit <- Exit{Code: -1, Signal: err.Error()}
			return
		}
		exit <- Exit{Code: cmd.ProcessState.ExitCode()}
	}()
	return cmd.Process.Pid, exit, nil
}
