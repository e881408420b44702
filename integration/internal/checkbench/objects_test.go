package checkbench

import (
	"archive/tar"
	"cmp"
	"compress/gzip"
	"errors"
	"flag"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"text/tabwriter"
	"time"

	"golang.org/x/sys/unix"
)

var (
	siteNodes = flag.String("site-nodes", "", "the sizes of BenchmarkOneObject; default: 200,2000")
	rows      = flag.String("rows", "", "a pattern for the operations of BenchmarkOneObject")
	profiles  = flag.String("profiles", "", "a directory for a CPU profile of each operation on the largest site")
)

const (
	// timedWrites follow each other at writePause, or when the manager is idle again.
	timedWrites = 16
	writePause  = 150 * time.Millisecond
	// slowestTask is the longest pause of a task that follows the configuration.
	slowestTask = 1100 * time.Millisecond
	// readTime is for how long a read is repeated, and writeTime ends a series of slow writes.
	readTime  = 500 * time.Millisecond
	writeTime = 4 * time.Second
)

// price is what one operation costs on one site.
type price struct {
	cpu      time.Duration // of the manager and the command
	requests float64
}

// BenchmarkOneObject compares what the work on one object costs on sites of several sizes. They run at the same time.
func BenchmarkOneObject(b *testing.B) {
	wanted, err := regexp.Compile(*rows)
	must(b, err)
	target := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { _, _ = io.WriteString(w, r.URL.Path) }))
	defer target.Close()
	var sites []*grownSite
	for size := range strings.SplitSeq(cmp.Or(*siteNodes, "200,2000"), ",") {
		nodes, err := strconv.Atoi(size)
		must(b, err)
		sites = append(sites, newGrownSite(b, nodes, target))
	}
	must(b, onEach(sites, func(_ int, s *grownSite) error { return s.measureIdle() }))
	prices := map[string][]price{}
	for _, o := range operations() {
		if !wanted.MatchString(o.name) {
			continue
		}
		list := make([]price, len(sites))
		err := onEach(sites, func(i int, s *grownSite) (err error) {
			list[i], err = s.priceOf(o)
			return err
		})
		if err == nil && *profiles != "" && o.prepare == nil {
			err = sites[len(sites)-1].profile(o)
		}
		if err != nil {
			b.Error(err)
			continue
		}
		prices[o.name] = list
	}
	printPrices(b, sites, prices)
	b.ReportMetric(0, "ns/op")
}

func onEach(sites []*grownSite, work func(int, *grownSite) error) error {
	errs := make([]error, len(sites))
	var all sync.WaitGroup
	for i, s := range sites {
		all.Go(func() { errs[i] = work(i, s) })
	}
	all.Wait()
	return errors.Join(errs...)
}

// cpu reads the manager's CPU clock, which is not rounded to ticks.
func (s *grownSite) cpu() time.Duration {
	const ofProcess = 2 // as clock_getcpuclockid(3) builds it
	var t unix.Timespec
	if err := unix.ClockGettime(int32(^s.manager<<3|ofProcess), &t); err != nil {
		s.Errorf("the manager has exited: %v", err)
	}
	return time.Duration(t.Nano())
}

// busy waits for a period, and returns the share of a CPU that the manager has used in it.
func (s *grownSite) busy(period time.Duration) float64 {
	before, began := s.cpu(), time.Now()
	time.Sleep(period)
	return (s.cpu() - before).Seconds() / time.Since(began).Seconds()
}

// measureIdle waits for the first checks and the search index, and then measures the idle cost.
func (s *grownSite) measureIdle() error {
	time.Sleep(time.Duration(s.nodes) * 4 * time.Millisecond)
	for began := time.Now(); s.busy(time.Second) > 0.1; {
		if time.Since(began) > 5*time.Minute {
			return fmt.Errorf("the manager of %d nodes is never idle", s.nodes)
		}
	}
	s.idle = s.busy(6 * time.Second)
	return nil
}

// awaitIdle waits at least for writePause.
func (s *grownSite) awaitIdle() {
	time.Sleep(writePause * 2 / 3)
	for range 200 {
		if s.busy(writePause/3) < 2*s.idle+0.05 {
			return
		}
	}
}

var requestCount = regexp.MustCompile(`(?m)^futago_http_requests_total\{.*route="(.*)",.* (\S+)$`)

// requests returns how many the manager has answered, apart from those for its metrics.
func (s *grownSite) requests() (sum float64, _ error) {
	metrics, err := s.send(http.MethodGet, "/metrics", "")
	for _, m := range requestCount.FindAllStringSubmatch(metrics, -1) {
		if n, _ := strconv.ParseFloat(m[2], 64); m[1] != "/metrics" {
			sum += n
		}
	}
	return sum, err
}

// warmUp leaves the manager idle, with all that an operation needs.
func (s *grownSite) warmUp(o operation) error {
	for repeat := 0; o.prepare != nil && repeat <= timedWrites; repeat++ {
		if err := o.prepare(s, repeat); err != nil {
			return err
		}
	}
	_, err := o.run(s)
	if o.writes {
		time.Sleep(slowestTask)
		s.awaitIdle()
	}
	return err
}

func (s *grownSite) priceOf(o operation) (p price, _ error) {
	if err := s.warmUp(o); err != nil {
		return p, err
	}
	earlier, err := s.requests()
	if err != nil {
		return p, err
	}
	before, began, repeats := s.cpu(), time.Now(), 0
	for done := false; !done; {
		ofCommand, err := o.run(s)
		if err != nil {
			return p, err
		}
		p.cpu += ofCommand
		repeats++
		done = time.Since(began) > readTime
		if o.writes {
			s.awaitIdle()
			done = repeats == timedWrites || time.Since(began) > writeTime
		}
	}
	if o.writes {
		time.Sleep(slowestTask)
		s.awaitIdle()
	}
	p.cpu += s.cpu() - before - time.Duration(s.idle*float64(time.Since(began)))
	later, err := s.requests()
	return price{p.cpu / time.Duration(repeats), (later - earlier) / float64(repeats)}, err
}

// profile repeats an operation while the manager writes a support bundle, and keeps that bundle's CPU profile.
func (s *grownSite) profile(o operation) error {
	var bundle string
	fetched := make(chan error, 1)
	go func() {
		var err error
		bundle, err = s.send(http.MethodGet, "/api/v1/diag", "")
		fetched <- err
	}()
	for len(fetched) == 0 {
		if _, err := o.run(s); err != nil {
			return err
		}
		if o.writes {
			time.Sleep(writePause / 3)
		}
	}
	if err := <-fetched; err != nil {
		return err
	}
	unpacked, err := gzip.NewReader(strings.NewReader(bundle))
	if err != nil {
		return err
	}
	for archive := tar.NewReader(unpacked); ; {
		file, err := archive.Next()
		if err != nil {
			return fmt.Errorf("the support bundle has no CPU profile: %w", err)
		}
		if filepath.Base(file.Name) == "cpu.pprof" {
			profile, err := io.ReadAll(archive)
			name := regexp.MustCompile(`\W+`).ReplaceAllString(o.name, "-") + ".pprof"
			return errors.Join(err, os.MkdirAll(*profiles, 0o755), os.WriteFile(filepath.Join(*profiles, name), profile, 0o644))
		}
	}
}

// printPrices begins with the operation whose cost grows most.
func printPrices(b *testing.B, sites []*grownSite, prices map[string][]price) {
	growth := func(name string, site int) float64 {
		return prices[name][site].cpu.Seconds() / prices[name][0].cpu.Seconds()
	}
	var names []string
	for name := range prices {
		names = append(names, name)
	}
	slices.SortFunc(names, func(x, y string) int { return cmp.Compare(growth(y, len(sites)-1), growth(x, len(sites)-1)) })
	t := tabwriter.NewWriter(os.Stdout, 0, 0, 2, ' ', 0)
	for _, s := range sites {
		memory := statusField(fmt.Sprintf("/proc/%d/status", s.manager), "RssAnon") / 1024
		fmt.Fprintf(os.Stdout, "%d nodes: the idle manager uses %.1f %% of a CPU; it ends with %.0f MiB\n", s.nodes, 100*s.idle, memory)
		fmt.Fprintf(t, "%d: CPU MS\tGROWTH\tREQUESTS\t", s.nodes)
	}
	fmt.Fprintln(t, "OPERATION")
	for _, name := range names {
		for i, p := range prices[name] {
			fmt.Fprintf(t, "%.1f\t%.1f\t%.0f\t", p.cpu.Seconds()*1000, growth(name, i), p.requests)
		}
		fmt.Fprintln(t, name)
	}
	must(b, t.Flush())
}
