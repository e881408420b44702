package monitors

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"runtime"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"
	"golang.org/x/sys/unix"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/integration/nfs"
	"github.com/futago/futago/integration/samba"
	"github.com/futago/futago/internal/failover/host/monitor"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/tier"
)

var (
	crowd   = flag.Int("monitors", 10, "how many monitors look at the same time")
	seconds = flag.Float64("seconds", 2, "how long their looks are counted, for each kind")
	kills   = flag.Int("kills", 5, "how many processes are killed")
	out     = flag.String("out", "", "directory for the results as JSON")
	doc     = flag.String("doc", "", "document whose tables are written from the results")
)

// loadVar makes this program the process of a host that has a load of monitors.
const loadVar = "FUTAGO_BENCH_LOAD"

func TestMain(m *testing.M) {
	if text := os.Getenv(loadVar); text != "" {
		var l load
		err := json.Unmarshal([]byte(text), &l)
		if err == nil {
			err = json.NewEncoder(os.Stdout).Encode(l.measure())
		}
		if err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		os.Exit(0)
	}
	lab.Main(m, goleak.Find)
}

// load is so many monitors, which take turns in being one of the kinds.
type load struct {
	Name     string
	Monitors int
	Interval futago.Duration
	Seconds  float64
	Kinds    []futago.GroupMonitor
}

// cost is what a load takes.
type cost struct {
	Name     string  `json:"name"`
	Monitors int     `json:"monitors"`
	Interval float64 `json:"interval_seconds"`
	Rate     float64 `json:"checks_per_second"`
	CPU      float64 `json:"cpu_us_per_check"`     // of the process with the monitors
	Memory   float64 `json:"memory_kib_a_monitor"` // heap and stacks, while they look
	Failing  int     `json:"failing"`
	Detail   string  `json:"detail,omitempty"`
	Load     float64 `json:"load_average_before"`
}

// measure runs the monitors, and counts their looks after each has had its first.
func (l *load) measure() (c cost) {
	c = cost{Name: l.Name, Monitors: l.Monitors, Interval: l.Interval.D().Seconds()}
	g := futago.Group{Name: "bench"}
	for i := range l.Monitors {
		d := l.Kinds[i%len(l.Kinds)]
		d.Name, d.Interval, d.Timeout = fmt.Sprintf("monitor-%d", i), l.Interval, futago.Duration(30*time.Second)
		g.Monitors = append(g.Monitors, d)
	}
	before := used()
	m, err := monitor.New(monitor.Options{Group: g, PID: func(string) (int, bool) { return os.Getpid(), true }})
	if err != nil {
		c.Detail = err.Error()
		return c
	}
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() { defer close(done); m.Run(ctx) }()

	unknown := func(s futago.CheckStatus) bool { return s.State == futago.CheckUnknown }
	for end := time.Now().Add(time.Minute); count(m, unknown) > 0 && time.Now().Before(end); {
		time.Sleep(10 * time.Millisecond)
	}
	// A monitor looks twice in half an interval at the soonest.
	last, looks := m.Statuses(), 0
	start, worked := time.Now(), processorTime()
	for time.Since(start).Seconds() < l.Seconds {
		time.Sleep(20 * time.Millisecond)
		now := m.Statuses()
		for i := range now {
			if !now[i].At.Equal(last[i].At) {
				looks++
			}
		}
		last = now
	}
	c.Rate = float64(looks) / time.Since(start).Seconds()
	c.CPU = float64((processorTime() - worked).Microseconds()) / float64(max(looks, 1))
	c.Memory = (float64(used()) - float64(before)) / 1024 / float64(l.Monitors)
	for _, s := range last {
		if s.State != futago.CheckOK {
			c.Failing++
			c.Detail = s.Detail
		}
	}
	cancel()
	<-done
	return c
}

func count(m *monitor.Monitors, is func(futago.CheckStatus) bool) (n int) {
	for _, s := range m.Statuses() {
		if is(s) {
			n++
		}
	}
	return n
}

// used is what the heap and the stacks take.
func used() uint64 {
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return m.HeapAlloc + m.StackInuse
}

func processorTime() time.Duration {
	var u unix.Rusage
	if err := unix.Getrusage(unix.RUSAGE_SELF, &u); err != nil {
		panic(err)
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// TestCrowd is a host with real services and many monitors.
func TestCrowd(t *testing.T) {
	tier.Lab(t)
	for _, missing := range []error{samba.Missing(), nfs.Missing()} {
		if missing != nil {
			t.Skip(missing)
		}
	}
	l := lab.New(t, lab.Config{Hosts: []string{"server"}})
	h := l.Host("server")
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	files, err := samba.New(t.Context(), samba.Options{
		Dir: t.TempDir(), Listen: h.AddrPort(445), Dial: h.DialContext,
		Launch: func(path string, args ...string) (samba.Process, error) {
			return h.Start(t.Context(), lab.Proc{Path: path, Args: args})
		},
	})
	must(err)
	must(files.Start(t.Context()))
	defer func() { _ = files.Kill() }() // the lab kills what is left
	export, err := nfs.New(h)
	must(err)
	must(export.StartPortMapper(t.Context()))
	must(export.Start(t.Context()))
	web, err := h.Listen(t.Context(), "tcp", h.AddrPort(80).String())
	must(err)
	srv := http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, "well") }), ReadHeaderTimeout: time.Minute}
	go func() { _ = srv.Serve(web) }() // until Close
	defer srv.Close()
	ports := listenOnPorts(t, h)

	password := t.TempDir() + "/password"
	must(os.WriteFile(password, []byte(samba.Password), 0o600))
	kinds := []futago.GroupMonitor{
		{Samba: &futago.MonitorSamba{Share: samba.Share, Server: h.Addr().String(), User: samba.User, PasswordFile: password}},
		{NFS: &futago.MonitorNFS{Directory: nfs.Export, Server: h.Addr().String()}},
		{HTTP: &futago.MonitorHTTP{URL: "http://" + h.Addr().String(), Contains: "well"}},
		ports[0],
		{Process: &futago.MonitorProcess{Resource: "service"}},
	}
	var costs []cost
	for _, x := range []load{
		{Name: "all five kinds, default interval", Interval: futago.DefaultMonitorInterval, Kinds: kinds},
		{Name: "all five kinds", Interval: futago.Duration(4 * time.Second), Kinds: kinds},
		{Name: "Samba", Interval: futago.Duration(20 * time.Second), Kinds: kinds[:1]},
		{Name: "NFS", Interval: futago.Duration(2 * time.Second), Kinds: kinds[1:2]},
		{Name: "HTTP", Interval: futago.Duration(500 * time.Millisecond), Kinds: kinds[2:3]},
		{Name: "TCP", Interval: futago.Duration(200 * time.Millisecond), Kinds: ports},
		{Name: "process", Interval: futago.Duration(100 * time.Millisecond), Kinds: kinds[4:]},
	} {
		if *out == "" { // nothing is measured: all of it has to work
			x.Interval = min(x.Interval, futago.Duration(time.Second))
		}
		x.Monitors, x.Seconds = *crowd, max(*seconds, x.Interval.D().Seconds())
		spec, err := json.Marshal(x)
		must(err)
		average := loadAverage()
		text, err := h.Run(t.Context(), lab.Proc{Name: "monitors", Path: "/proc/self/exe", Env: []string{loadVar + "=" + string(spec)}})
		var c cost
		if err == nil {
			err = json.Unmarshal([]byte(text), &c)
		}
		if err != nil {
			t.Fatalf("%s: %v: %s", x.Name, err, text)
		}
		c.Load = average
		t.Logf("%+v", c)
		if c.Failing > 0 || c.Rate == 0 {
			t.Errorf("%s: %d monitors fail, %.0f checks a second: %s", x.Name, c.Failing, c.Rate, strings.TrimSpace(c.Detail))
		}
		costs = append(costs, c)
	}
	save(t, "monitors-crowd", costs)
}

// listenOnPorts returns a monitor for each of 20 listeners. With only one, thousands of checks
// a second would measure the kernel's search for a source port that is not in TIME_WAIT.
func listenOnPorts(t *testing.T, h *lab.Host) (monitors []futago.GroupMonitor) {
	t.Helper()
	for i := range uint16(20) {
		address := h.AddrPort(81 + i).String()
		ln, err := h.Listen(t.Context(), "tcp", address)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { ln.Close() })
		go accept(ln)
		monitors = append(monitors, futago.GroupMonitor{TCP: &futago.MonitorTCP{Address: address}})
	}
	return monitors
}

// accept takes connections until the listener is closed.
func accept(ln net.Listener) {
	for {
		c, err := ln.Accept()
		if err != nil {
			return
		}
		_ = c.Close()
	}
}
