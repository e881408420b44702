package guestlab

import (
	"context"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/internal/failover/guest"
	"github.com/futago/futago/internal/failover/guest/listener"
	"github.com/futago/futago/internal/failover/guest/qemu"
	"github.com/futago/futago/internal/futago"
)

func median(values []float64) float64 {
	slices.Sort(values)
	return values[len(values)/2]
}

// BenchmarkGuest measures one guest for each channel. make bench-guest runs it.
func BenchmarkGuest(b *testing.B) {
	image := buildImage(b)
	for _, channel := range []string{qemu.Serial, qemu.Ring} {
		b.Run(channel, func(b *testing.B) {
			host, dir := lab.New(b, lab.Config{Hosts: []string{"a"}}).Host("a"), shortDir(b)
			m := boot(b, host, image, dir, "g", channel, "-nic", "user,model=virtio-net-pci,restrict=on,hostfwd=tcp:127.0.0.1:80-:80")
			d := listen(b, dir)
			builtIn := []guest.Probe{
				process("httpd"),
				{Name: "memory", Memory: &guest.NoOptions{}},
				{Name: "disk", Disk: &guest.NoOptions{}},
				{Name: "network", Network: &guest.Network{}},
				{Name: "kernel", Kernel: &guest.NoOptions{}},
			}
			m.do("pid httpd")
			d.load(builtIn...)
			detection(b, d, m, &http.Client{Timeout: time.Second, Transport: &http.Transport{DialContext: host.DialContext, DisableKeepAlives: true}})
			breakdown(b, d, m)
			if channel == qemu.Serial { // idle probes send nothing on either
				overhead(b, d, m, builtIn)
			}
			throughput(b, d, m)
			b.ReportMetric(float64(field(m.do("read /proc/"+m.do("pid futago-guest")+"/status"), "VmHWM:"))/1024, "peak-MB")
			b.ReportMetric(0, "ns/op")
		})
	}
}

const kills = 15

func milliseconds(start, end time.Time) float64 { return end.Sub(start).Seconds() * 1000 }

// timeKill measures from the test's command to the failure of a guest_probe monitor. It calls
// prepare while the guest is healthy.
func timeKill(b *testing.B, d *direct, m *machine, prepare func()) (start time.Time, ms float64) {
	ctx, cancel := context.WithCancel(d.Attach(b.Context()))
	defer cancel()
	changes := make(chan time.Time, 16)
	w := listener.NewWatch(ctx, futago.MonitorGuestProbe{Guests: []string{"g"}, Probes: []string{"httpd"}}, func() {
		select {
		case changes <- time.Now():
		default:
		}
	})
	await(b, "a healthy guest", w.Check)
	prepare()
	for len(changes) > 0 {
		<-changes
	}
	start = time.Now()
	m.send("kill httpd")
	ms = milliseconds(start, <-changes)
	if w.Check() == nil {
		b.Fatal("the monitor did not fail")
	}
	m.reply()
	return start, ms
}

// detection compares the probe with an HTTP check that runs once a second. The kills are spread
// evenly over that second.
func detection(b *testing.B, d *direct, m *machine, client *http.Client) {
	var probe, check []float64
	for i := range kills {
		failed := make(chan time.Time)
		start, ms := timeKill(b, d, m, func() {
			go func() {
				for tick := time.Tick(time.Second); ; {
					<-tick
					if _, err := get(client, "http://127.0.0.1/"); err != nil {
						failed <- time.Now()
						return
					}
				}
			}()
			time.Sleep(time.Second/2 + time.Duration(i)*time.Second/kills)
		})
		probe, check = append(probe, ms), append(check, milliseconds(start, <-failed))
		m.do("start httpd")
	}
	b.ReportMetric(median(probe), "probe-p50-ms")
	b.ReportMetric(slices.Max(probe), "probe-max-ms")
	b.ReportMetric(median(check), "http-p50-ms")
	b.ReportMetric(median(check)/median(probe), "times-sooner")
}

// breakdown times the channel without the kernel-only path, and the round trip of a command that
// does nothing, part of which is in every other figure.
func breakdown(b *testing.B, d *direct, m *machine) {
	var channel, command []float64
	m.do("write /proc/sys/kernel/tracepoint_printk 0")
	for range kills {
		_, ms := timeKill(b, d, m, func() {
			time.Sleep(200 * time.Millisecond) // until the guest is idle
			start := time.Now()
			m.do("pid httpd")
			command = append(command, milliseconds(start, time.Now()))
			time.Sleep(50 * time.Millisecond)
		})
		channel = append(channel, ms)
		m.do("start httpd")
	}
	m.do("write /proc/sys/kernel/tracepoint_printk 1")
	b.ReportMetric(median(channel), "channel-only-p50-ms")
	b.ReportMetric(median(command), "command-p50-ms")
}

// overhead alternates between all built-in probes and none. The share of CPU time is the
// steadier figure, and includes the heartbeat.
func overhead(b *testing.B, d *direct, m *machine, builtIn []guest.Probe) {
	const rounds, length = 9, 2 * time.Second
	pid := m.do("pid futago-guest")
	ticks := func() int { // of 10 ms
		f := strings.Fields(m.do("read /proc/" + pid + "/stat"))
		return field(f[13], "") + field(f[14], "")
	}
	requests := func() float64 {
		n, err := strconv.Atoi(m.do("load " + length.String()))
		must(b, err)
		return float64(n)
	}
	var loss []float64
	used := 0
	for range rounds {
		d.load()
		without := requests()
		d.load(builtIn...)
		before := ticks()
		loss = append(loss, 100*(1-requests()/without))
		used += ticks() - before
	}
	b.ReportMetric(median(loss), "http-loss-%")
	b.ReportMetric(slices.Min(loss), "http-loss-min-%")
	b.ReportMetric(slices.Max(loss), "http-loss-max-%")
	b.ReportMetric(float64(used)/(rounds*length).Seconds(), "cpu-%")
}

// throughput floods a tracepoint, in a guest with one CPU.
func throughput(b *testing.B, d *direct, m *machine) {
	const length = 5 * time.Second
	d.load(guest.Probe{Name: "flood", Tracepoint: &guest.Tracepoint{Event: "syscalls:sys_enter_getppid"}})
	before := d.current().Records
	m.do("flood " + length.String())
	time.Sleep(2 * time.Second) // for the next report
	b.ReportMetric(float64(d.current().Records-before)/length.Seconds(), "records/s")
}
