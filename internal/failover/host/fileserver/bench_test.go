package fileserver_test

import (
	"context"
	"fmt"
	"os"
	"strconv"
	"testing"
	"time"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/integration/nfs"
	"github.com/futago/futago/integration/samba"
	"github.com/futago/futago/internal/failover/host/fileserver"
)

// crowdVar makes this program a thousand monitors, which look so many times together.
const crowdVar = "FUTAGO_TEST_CROWD"

const crowdSize = 1000

func crowd(kind fileserver.Kind) int {
	looks, err := strconv.Atoi(os.Getenv(crowdVar))
	if err != nil {
		return 1
	}
	took, busy, memory, err := fileserver.Crowd(context.Background(), kind, os.Args[1:], crowdSize, looks)
	fmt.Fprintln(os.Stdout, took.Nanoseconds(), busy.Nanoseconds(), memory, err)
	return 0
}

// BenchmarkCrowd is 1,000 monitors in one process, on the host of their server. The
// server has its share of the processors.
func BenchmarkCrowd(b *testing.B) {
	l := lab.New(b, lab.Config{Hosts: []string{"server"}})
	h := l.Host("server")
	run := func(b *testing.B, kind fileserver.Kind, args ...string) {
		b.Helper()
		out, err := h.Run(b.Context(), lab.Proc{
			Name: string(kind), Path: "/proc/self/exe", Args: append([]string{"x"}, args...),
			Env: []string{kindVar + "=" + string(kind), crowdVar + "=" + strconv.Itoa(b.N)},
		})
		var (
			took, busy, memory int64
			end                string
		)
		if _, serr := fmt.Sscan(out, &took, &busy, &memory, &end); err != nil || serr != nil || end != "<nil>" {
			b.Fatal(err, out)
		}
		b.ReportMetric(float64(b.N)/time.Duration(took).Seconds(), "checks/s")
		b.ReportMetric(float64(busy)/1e3/float64(b.N), "cpu-µs/check")
		b.ReportMetric(float64(memory)/1024, "KiB/monitor")
	}
	b.Run("sambamon", func(b *testing.B) {
		s, err := samba.New(b.Context(), samba.Options{
			Dir: b.TempDir(), Listen: h.AddrPort(445), Dial: h.DialContext,
			Launch: func(path string, args ...string) (samba.Process, error) {
				return h.Start(b.Context(), lab.Proc{Path: path, Args: args})
			},
		})
		if err == nil {
			err = s.Start(b.Context())
		}
		if err != nil {
			b.Fatal(err)
		}
		b.ResetTimer()
		run(b, fileserver.Samba, "-s", samba.Share, "-a", s.Addr.Addr().String(), "-u", samba.User, "-p", samba.Password)
		b.StopTimer()
		if err := s.Kill(); err != nil {
			b.Error(err)
		}
	})
	s, err := nfs.New(h)
	if err == nil {
		err = s.StartPortMapper(b.Context())
	}
	if err == nil {
		err = s.Start(b.Context())
	}
	if err != nil {
		b.Fatal(err)
	}
	b.Run("nfsmon", func(b *testing.B) { run(b, fileserver.NFS, "-d", nfs.Export) })
}
