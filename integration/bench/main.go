// Command bench measures the product as it runs: processes of bin/futago on
// this machine, traps over real sockets, and a peer that does a like job. See
// README.md for what the numbers mean.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"net/http"
	_ "net/http/pprof" // for member mode
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/futago/futago/integration/generate"
	"github.com/futago/futago/integration/report"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/controller"
	"github.com/futago/futago/internal/controller/supervise"
	"github.com/futago/futago/internal/host/controllerlink"
	"github.com/futago/futago/internal/host/memlimit"
	"github.com/futago/futago/internal/host/runstate"
	"github.com/futago/futago/internal/manager"
)

// options are what the command line says.
type options struct {
	bin, dir, out, doc string
	suites, loads      string
	profile            string
	rate, seconds      float64
	events             int
	agents             int
	heartbeat          time.Duration
	keep               bool
	configure          func(*config.Config) // adjusts each manager; may be nil
}

func main() {
	var o options
	flag.StringVar(&o.bin, "bin", "bin/futago", "the product")
	flag.StringVar(&o.dir, "dir", "build/bench/data", "where clusters are made; removed at the end")
	flag.StringVar(&o.out, "out", "build/bench", "where results go, as JSON")
	flag.StringVar(&o.doc, "doc", "", "document whose tables are written, such as build/bench/report.md")
	flag.StringVar(&o.suites, "suites", "traps,writes,etcd,peer,idle,history,nodes,series,exporters", "what to measure; agents is another one")
	flag.StringVar(&o.loads, "loads", "", "loads of suites traps and agents, by name; all when empty")
	flag.StringVar(&o.profile, "profile", "", "run the managers inside this program and write their profiles into this directory")
	flag.Float64Var(&o.rate, "rate", 0, "traps per second, in place of each load's own")
	flag.Float64Var(&o.seconds, "seconds", 0, "length of a load, in place of each load's own")
	flag.IntVar(&o.events, "events", 10_000_000, "length of the long history; a tenth is the short one")
	flag.IntVar(&o.agents, "agents", 10_000, "how many agents there are")
	flag.DurationVar(&o.heartbeat, "heartbeat", 0, "the managers' time-outs, for profiles on a busy machine")
	flag.BoolVar(&o.keep, "keep", false, "leave the clusters' directories")
	config := flag.String("member", "", "internal: run a manager with this configuration")
	pprofAddr := flag.String("pprof", "", "internal: serve profiles of it")
	crowd := flag.Bool("crowd", false, "internal: play agents")
	flag.Parse()
	if !*crowd { // senders and peers get the managers' priority
		runstate.Prioritize()
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	var err error
	switch {
	case *config != "":
		err = runMember(ctx, *config, *pprofAddr)
	case *crowd:
		err = playCrowd(ctx)
	default:
		err = run(ctx, &o)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "bench:", err)
		stop()
		os.Exit(1) //nolint:gocritic // stop was called
	}
}

// runMember is a host as bin/futago runs it, whose manager serves profiles.
func runMember(ctx context.Context, file, addr string) error {
	if err := supervise.Attach(); err != nil {
		return err
	}
	cfg, err := config.Load(file)
	if err != nil {
		return err
	}
	log := slog.New(slog.NewTextHandler(os.Stderr, nil))
	end, err := controllerlink.Inherited()
	if err != nil {
		return err
	}
	if end == nil { // started by the bench: it is the controller, and starts itself again
		go func() { _ = http.ListenAndServe(strings.Replace(addr, ":16060", ":16061", 1), nil) }() //nolint:gosec // as below
		memlimit.Set(memlimit.Controller)
		c, err := controller.New(ctx, controller.Options{Config: cfg, Logger: log, Args: []string{"-member", file, "-pprof", addr}})
		if err != nil {
			return err
		}
		return errors.Join(c.Run(ctx), c.Close())
	}
	go func() { _ = http.ListenAndServe(addr, nil) }() //nolint:gosec // on loopback, for this program
	memlimit.Set(memlimit.Manager)
	m, err := manager.New(ctx, manager.Options{Config: cfg, Logger: log, Control: end, Agents: memlimit.SetAgents})
	if err != nil {
		return err
	}
	return errors.Join(m.Run(ctx), m.Close())
}

func run(ctx context.Context, o *options) error {
	if err := os.MkdirAll(o.out, 0o755); err != nil {
		return err
	}
	if !o.keep {
		defer os.RemoveAll(o.dir)
	}
	var errs []error
	for _, s := range []struct {
		name string
		run  func(context.Context, *options) error
	}{
		{"traps", suiteTraps},
		{"writes", func(ctx context.Context, o *options) error {
			r, err := runWrites(ctx, o)
			return errors.Join(err, saveAny(ctx, o, "writes", r, len(r) > 0))
		}},
		{"peer", suitePeer},
		{"etcd", suiteEtcd},
		{"idle", suiteIdle},
		{"history", suiteHistory},
		{"nodes", suiteNodes},
		{"series", suiteSeries},
		{"exporters", suiteExporters},
		{"agents", suiteAgents},
		{"rules", suiteRules},
	} {
		if !among(s.name, o.suites) || ctx.Err() != nil {
			continue
		}
		fmt.Fprintf(os.Stderr, "bench: %s (load average %.1f)\n", s.name, report.LoadAverage())
		if err := s.run(ctx, o); err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", s.name, err))
		}
	}
	if o.loads != "" { // part of a table must not replace all of it
		o.doc = ""
	}
	if o.doc != "" && among("agents", o.suites) {
		errs = append(errs, renderAgents(o))
	}
	if o.doc != "" && o.suites != "agents" {
		errs = append(errs, render(o))
	}
	return errors.Join(errs...)
}

func saveAny[T any](ctx context.Context, o *options, name string, r T, there bool) error {
	if !there {
		return nil
	}
	return save(ctx, o, name, r)
}

func among(name, list string) bool { return slices.Contains(strings.Split(list, ","), name) }

// suiteTraps runs the loads one after the other on one cluster, and then
// compares what was sent with both databases.
func suiteTraps(ctx context.Context, o *options) error {
	c, err := newCluster(ctx, o, filepath.Join(o.dir, "cluster"))
	if err != nil {
		return err
	}
	defer c.stop()
	if err := c.putSNMPUser(ctx); err != nil {
		return err
	}
	var results []*loadResult
	for i, l := range loads() {
		if o.loads != "" && !among(l.Name, o.loads) {
			continue
		}
		if o.rate > 0 {
			l.rate = o.rate
		}
		if o.seconds > 0 {
			l.seconds = o.seconds
		}
		profiled := make(chan struct{})
		go func() {
			defer close(profiled)
			if o.profile != "" {
				c.profileAll(ctx, o.profile, l)
			}
		}()
		r, err := c.runLoad(ctx, l, uint32(i+1))
		<-profiled
		if err != nil {
			return errors.Join(err, saveAny(ctx, o, "traps", results, len(results) > 0))
		}
		fmt.Fprintf(os.Stderr, "bench: %-9s offered %.0f/s, committed %.0f/s, last commit after %.2f s, %s\n",
			r.Name, r.Offered, r.Committed, r.Drain, r.Problem)
		results = append(results, r)
	}
	c.stop()
	err = c.audit(ctx, results)
	for _, r := range results {
		if r.Missing > 0 || r.Excess > 0 {
			err = errors.Join(err, fmt.Errorf("load %s: %d missing, %d too many: %v", r.Name, r.Missing, r.Excess, r.Findings))
		}
	}
	return errors.Join(err, saveAny(ctx, o, "traps", results, len(results) > 0))
}

func suiteHistory(ctx context.Context, o *options) error {
	var results []*historyResult
	for _, n := range []int{o.events / 10, o.events} {
		r, err := runHistory(ctx, o, n)
		if err != nil {
			return err
		}
		results = append(results, r)
	}
	return save(ctx, o, "history", results)
}

// profileAll fetches the profiles of both managers while a load runs.
func (c *testCluster) profileAll(ctx context.Context, dir string, l load) {
	_ = os.MkdirAll(filepath.Join(dir, "controller"), 0o755)
	time.Sleep(2 * time.Second)
	done := make(chan struct{})
	for _, n := range c.nodes {
		for port, name := range map[string]string{"16060": l.Name, "16061": "controller/" + l.Name} {
			go func() {
				n.profile(ctx, filepath.Join(dir, name), port, l)
				done <- struct{}{}
			}()
		}
	}
	for range 2 * len(c.nodes) {
		<-done
	}
}

func (n *node) profile(ctx context.Context, prefix, port string, l load) {
	for _, p := range []string{fmt.Sprintf("profile?seconds=%d", max(1, int(l.seconds)-4)), "allocs", "heap"} {
		req, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+n.host+":"+port+"/debug/pprof/"+p, nil)
		if err != nil {
			continue
		}
		res, err := http.DefaultClient.Do(req)
		if err != nil {
			continue
		}
		kind, _, _ := strings.Cut(p, "?")
		if f, err := os.Create(fmt.Sprintf("%s-%s.%s", prefix, n.member, kind)); err == nil {
			_, _ = f.ReadFrom(res.Body)
			f.Close()
		}
		res.Body.Close()
	}
}

func benchUser() generate.SNMPUser {
	return generate.SNMPUser{Name: "bench", Auth: "SHA-256", AuthPass: "authpassword", PrivPass: "privpassword"}
}
