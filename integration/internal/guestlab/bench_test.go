package guestlab

import (
	"context"
	"math/rand/v2"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/internal/guest"
	"github.com/futago/futago/internal/guest/listener"
	"github.com/futago/futago/internal/guest/qemu"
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
			if channel == qemu.Serial { // idle probes send nothing on either
				overhead(b, d, m, builtIn)
			}
			throughput(b, d, m)
			b.ReportMetric(float64(field(m.do("read /proc/"+m.do("pid futago-guest")+"/status"), "VmHWM:"))/1024, "peak-MB")
			b.ReportMetric(0, "ns/op")
		})
	}
}

// detection times each kill, from the test's command to the failure of a guest_probe monitor
// and of an HTTP check that runs once a second.
func detection(b *testing.B, d *direct, m *machine, client *http.Client) {
	var probe, check []float64
	rng := rand.New(rand.NewPCG(1, 2))
	for range 15 {
		ctx, cancel := context.WithCancel(d.Attach(b.Context()))
		changes, failed := make(chan time.Time, 16), make(chan time.Time)
		w := listener.NewWatch(ctx, futago.MonitorGuestProbe{Guests: []string{"g"}, Probes: []string{"httpd"}}, func() {
			select {
			case changes <- time.Now():
			default:
			}
		})
		await(b, "a healthy guest", w.Check)
		go func() {
			for tick := time.Tick(time.Second); ; {
				<-tick
				if _, err := get(client, "http://127.0.0.1/"); err != nil {
					failed <- time.Now()
					return
				}
			}
		}()
		time.Sleep(time.Second/2 + time.Duration(rng.Int64N(int64(time.Second))))
		for len(changes) > 0 {
			<-changes
		}
		start := time.Now()
		m.send("kill httpd")
		probe = append(probe, (<-changes).Sub(start).Seconds()*1000)
		if w.Check() == nil {
			b.Fatal("the monitor did not fail")
		}
		check = append(check, (<-failed).Sub(start).Seconds()*1000)
		cancel()
		m.reply()
		m.do("start httpd")
	}
	b.ReportMetric(median(probe), "probe-p50-ms")
	b.ReportMetric(slices.Max(probe), "probe-max-ms")
	b.ReportMetric(median(check), "http-p50-ms")
	b.ReportMetric(median(check)/median(probe), "times-sooner")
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
