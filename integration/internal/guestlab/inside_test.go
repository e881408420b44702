package guestlab

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/integration/vm"
)

func TestMain(m *testing.M) {
	vm.Main()
	switch {
	case !vm.Inside():
		lab.Main[any](m)
	case filepath.Base(os.Args[0]) == "httpd":
		panic(httpd())
	case filepath.Base(os.Args[0]) == "idler":
		time.Sleep(time.Hour)
	default:
		panic(new(inside).serve())
	}
}

const megabyte = 1 << 20

func allocate(size int) ([]byte, error) {
	return unix.Mmap(-1, 0, size, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_PRIVATE|unix.MAP_ANONYMOUS|unix.MAP_POPULATE)
}

// httpd answers with its guest's name.
func httpd() error {
	return http.ListenAndServe(":80", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/exit":
			os.Exit(3)
		case "/leak":
			for {
				_, _ = allocate(4 * megabyte)
			}
		case "/thread": // a goroutine that ends while locked takes its thread with it
			for range 5 {
				done := make(chan struct{})
				go func() { runtime.LockOSThread(); close(done) }()
				<-done
			}
		}
		_, _ = io.WriteString(w, os.Getenv("GUEST"))
	}))
}

// inside is the test's hand in a guest. It runs one command for each line on a port of its own.
type inside struct {
	processes map[string]*exec.Cmd
	held      [][]byte
}

func (in *inside) serve() error {
	in.processes = map[string]*exec.Cmd{}
	powerOffOnButton()
	err := errors.Join(write("/proc/self/oom_score_adj", "-1000"), os.Symlink("/init", "/httpd"), os.Symlink("/init", "/idler"), in.start("futago-guest"))
	if eth0, missing := netlink.LinkByName("eth0"); missing == nil {
		err = errors.Join(err, configure(eth0, "10.0.2.15/24"), netlink.RouteAdd(&netlink.Route{Gw: net.IPv4(10, 0, 2, 2)}))
	}
	if err = errors.Join(err, in.start("httpd")); err != nil {
		return err
	}
	var port *os.File
	for ; port == nil; time.Sleep(20 * time.Millisecond) {
		port, _ = os.OpenFile("/dev/"+findPort("test"), os.O_RDWR, 0)
	}
	for lines := bufio.NewReader(port); ; {
		line, err := lines.ReadString('\n')
		if err != nil { // the test has not connected yet
			time.Sleep(20 * time.Millisecond)
			continue
		}
		out, err := in.run(append(strings.Fields(line), "", ""))
		if err != nil {
			out = "error: " + err.Error()
		}
		fmt.Fprintf(port, "%q\n", out)
	}
}

// powerOffOnButton takes any input for the power button, because nothing else sends any.
func powerOffOnButton() {
	devices, _ := filepath.Glob("/dev/input/event*")
	for _, path := range devices {
		if f, err := os.Open(path); err == nil {
			go func() {
				if _, err := f.Read(make([]byte, 256)); err == nil {
					_ = unix.Reboot(unix.LINUX_REBOOT_CMD_POWER_OFF)
				}
			}()
		}
	}
}

// findPort returns the device name of a virtio-serial port, or "".
func findPort(name string) string {
	ports, _ := filepath.Glob("/sys/class/virtio-ports/*")
	for _, p := range ports {
		if read(p+"/name") == name {
			return filepath.Base(p)
		}
	}
	return ""
}

func read(path string) string {
	b, _ := os.ReadFile(path)
	return strings.TrimSpace(string(b))
}

func write(path, text string) error { return os.WriteFile(path, []byte(text), 0o600) }

func configure(link netlink.Link, prefix string) error {
	address, err := netlink.ParseAddr(prefix)
	return errors.Join(err, netlink.AddrAdd(link, address), netlink.LinkSetUp(link))
}

func (in *inside) start(name string) error {
	cmd := exec.Command("/" + name) //nolint:noctx // it ends with the machine
	cmd.Stderr = os.Stderr
	if err := cmd.Start(); err != nil {
		return err
	}
	in.processes[name] = cmd
	go func() { _ = cmd.Wait() }()
	if name != "httpd" {
		return nil
	}
	for ; ; time.Sleep(20 * time.Millisecond) {
		if c, err := net.Dial("tcp", "127.0.0.1:80"); err == nil { //nolint:noctx // the test has a timeout
			return errors.Join(c.Close(), write(fmt.Sprintf("/proc/%d/oom_score_adj", cmd.Process.Pid), "0"))
		}
	}
}

func (in *inside) run(args []string) (string, error) {
	switch verb, arg := args[0], args[1]; verb {
	case "start":
		return "", in.start(arg)
	case "kill":
		return "", in.processes[arg].Process.Kill()
	case "pid":
		return strconv.Itoa(in.processes[arg].Process.Pid), nil
	case "stop-all": // but init and this process
		return "", unix.Kill(-1, unix.SIGSTOP)
	case "continue-all":
		return "", unix.Kill(-1, unix.SIGCONT)
	case "read":
		return read(arg), nil
	case "port": // the driver's state of a probe channel
		_ = unix.Mount("debugfs", "/sys/kernel/debug", "debugfs", 0, "") // or it is mounted
		return read("/sys/kernel/debug/virtio-ports/" + findPort("org.futago."+arg)), nil
	case "write":
		return "", write(arg, args[2])
	case "mkdir":
		return "", os.Mkdir(arg, 0o700)
	case "get":
		if res, err := http.Get("http://127.0.0.1" + arg); err == nil { //nolint:noctx // the test has a timeout
			res.Body.Close()
		}
	case "load": // for this long, counting the requests
		return load(arg)
	case "flood": // for this long, counting the system calls
		d, err := time.ParseDuration(arg)
		n := 0
		for start := time.Now(); time.Since(start) < d; n++ {
			unix.Getppid()
			if n%64 == 0 {
				_, _, _ = unix.Syscall(unix.SYS_SCHED_YIELD, 0, 0, 0)
			}
		}
		return strconv.Itoa(n), err
	case "exhaust":
		return in.exhaust()
	case "release":
		for _, m := range in.held {
			_ = unix.Munmap(m)
		}
		in.held = nil
	case "blackhole": // retransmits into a dummy interface, and then takes it down
		link := &netlink.Dummy{Name: "hole"}
		if err := cmp.Or(netlink.LinkAdd(link), configure(link, "192.0.2.1/24")); err != nil {
			return "", err
		}
		go func() { _, _ = net.DialTimeout("tcp", "192.0.2.2:9", 20*time.Second) }() //nolint:noctx // it has a timeout
	case "link-down":
		return "", netlink.LinkSetDown(&netlink.Dummy{Name: arg})
	default:
		return "", errors.New("unknown command")
	}
	return "", nil
}

func load(duration string) (string, error) {
	d, err := time.ParseDuration(duration)
	n := 0
	for start := time.Now(); err == nil && time.Since(start) < d; n++ {
		var res *http.Response
		if res, err = http.Get("http://127.0.0.1/"); err == nil { //nolint:noctx // the test has a timeout
			_, _ = io.Copy(io.Discard, res.Body)
			res.Body.Close()
		}
	}
	return strconv.Itoa(n), err
}

// exhaust denies futago-guest any further process or thread, and takes memory until the OOM
// killer has taken the web server. The idler is the next victim, without which the kernel would panic.
func (in *inside) exhaust() (string, error) {
	const group = "/sys/fs/cgroup/full"
	err := errors.Join(write("/sys/fs/cgroup/cgroup.subtree_control", "+pids"), os.Mkdir(group, 0o755),
		write(group+"/cgroup.procs", strconv.Itoa(in.processes["futago-guest"].Process.Pid)), write(group+"/pids.max", "1"),
		write("/proc/sys/vm/oom_dump_tasks", "0"), write(fmt.Sprintf("/proc/%d/oom_score_adj", in.processes["idler"].Process.Pid), "-900"))
	for kills := statistic("/proc/vmstat", "oom_kill"); err == nil && statistic("/proc/vmstat", "oom_kill") == kills; {
		size := megabyte / 4
		if statistic("/proc/meminfo", "MemAvailable:") > 32<<10 {
			size = 16 * megabyte
		}
		var m []byte
		m, err = allocate(size)
		in.held = append(in.held, m)
	}
	return "", err
}

func statistic(path, name string) int { return field(read(path), name) }

// field returns the number after a name at the start of a line.
func field(text, name string) int {
	_, rest, _ := strings.Cut("\n"+text, "\n"+name)
	n, _ := strconv.Atoi(strings.Fields(rest + " 0")[0])
	return n
}
