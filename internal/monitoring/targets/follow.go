package targets

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/futago/futago/internal/limits"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/resource/yamljson"
)

// Group is an entry of a file_sd file.
type Group struct {
	Targets []string          `yaml:"targets"`
	Labels  map[string]string `yaml:"labels"`
}

// Resolver is [net.Resolver].
type Resolver interface {
	LookupSRV(ctx context.Context, service, proto, name string) (string, []*net.SRV, error)
	LookupNetIP(ctx context.Context, network, host string) ([]netip.Addr, error)
}

// SystemResolver uses the host's name servers. A failure ends its search through the host's domains,
// where a later "no such name" would hide it.
func SystemResolver() Resolver { return &net.Resolver{StrictErrors: true} }

// Follower finds the current targets of a scrape. It is for one goroutine.
type Follower struct {
	job      *Job
	shared   monitoring.Scrape
	resolver Resolver
	// known has what each file and name last gave. As in Prometheus, it stands in while one cannot be read.
	known map[string][]Group
}

// Follow returns the follower of a monitor whose scrape has targets.
func Follow(monitor string, s *monitoring.Scrape, r Resolver) (*Follower, error) {
	job, err := NewJob(monitor, s)
	return &Follower{job: job, shared: *s, resolver: r}, err
}

// Found is the outcome of one lookup.
type Found struct {
	Scrapes []*monitoring.Scrape
	// Problems has why a file, name or target cannot be used, by that.
	Problems map[string]error
	// Unlisted has the files and names that this follower has never read, so that their targets are unknown.
	Unlisted map[string]bool
}

// Find reads the files and records, and waits for name servers at most for patience. It stops beyond [monitoring.MaxItems] targets.
func (f *Follower) Find(ctx context.Context, patience time.Duration) Found {
	found, current := Found{Problems: map[string]error{}, Unlisted: map[string]bool{}}, map[string][]Group{}
	take := func(source string, groups []Group, err error) {
		if err != nil {
			var wasRead bool
			groups, wasRead = f.known[source]
			found.Problems[source], found.Unlisted[source] = err, !wasRead
		}
		if !found.Unlisted[source] {
			current[source] = groups
		}
	}
	for _, pattern := range f.shared.Targets.Files {
		paths, _ := filepath.Glob(pattern) // it was validated
		if len(paths) == 0 {
			take(pattern, nil, errors.New("no such file exists on the leading manager"))
		}
		for _, path := range paths {
			groups, err := readFile(path)
			take(path, groups, err)
		}
	}
	for _, a := range f.lookUpAll(ctx, patience) {
		take(a.source, a.groups, a.err)
	}
	f.known = current
	seen := map[string]bool{}
	for _, source := range slices.Sorted(maps.Keys(current)) {
		for _, g := range current[source] {
			for _, address := range g.Targets {
				if len(found.Scrapes) > monitoring.MaxItems || ctx.Err() != nil {
					return found
				}
				s, err := f.scrape(address, g.Labels)
				if err != nil {
					found.Problems[source] = fmt.Errorf("a target is left out: %w", err)
				} else if s != nil && !seen[Identity(s)] {
					seen[Identity(s)] = true
					found.Scrapes = append(found.Scrapes, s)
				}
			}
		}
	}
	return found
}

// Identity is equal for targets that Prometheus would scrape once.
func Identity(s *monitoring.Scrape) string {
	return fmt.Sprintf("%q %q %q %q", s.URL, s.Job, s.Instance, s.Labels)
}

// scrape returns nil for a target that a rule drops.
func (f *Follower) scrape(address string, own map[string]string) (*monitoring.Scrape, error) {
	all, err := f.job.Relabelled(address, own)
	if all == nil {
		return nil, err
	}
	return f.job.Scrape(f.shared, all)
}

// readFile quotes nothing of a file in its errors, because an operator can name any.
func readFile(path string) ([]Group, error) {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() { // opening a pipe would block
		return nil, errors.New("it is not a regular file")
	}
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	text, err := io.ReadAll(io.LimitReader(file, limits.FileBytes+1))
	if err != nil {
		return nil, err
	}
	if len(text) > limits.FileBytes {
		return nil, fmt.Errorf("it exceeds %d MiB", limits.FileBytes>>20)
	}
	if err := yamljson.Measure(text).Check(); err != nil {
		return nil, err
	}
	var groups []Group
	decoder := yaml.NewDecoder(strings.NewReader(string(text)))
	decoder.KnownFields(true)
	if decoder.Decode(&groups) != nil { // an empty file too: it is probably being written
		return nil, errors.New("it is not a list of targets and labels")
	}
	for i, g := range groups {
		groups[i].Labels = map[string]string{"__meta_filepath": path}
		maps.Copy(groups[i].Labels, g.Labels)
	}
	return groups, nil
}

// answer is the outcome of one name's lookup.
type answer struct {
	source string
	groups []Group
	err    error
}

// lookUpAll asks for all names at once, so that one silent server does not use up the time of the others.
func (f *Follower) lookUpAll(ctx context.Context, patience time.Duration) []answer {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	answers := make([]answer, len(f.shared.Targets.DNS))
	var lookups sync.WaitGroup
	for i, d := range f.shared.Targets.DNS {
		a := &answers[i]
		a.source = cmp.Or(d.Type, "SRV") + " " + d.Name
		if d.Port != 0 {
			a.source += fmt.Sprint(":", d.Port)
		}
		lookups.Go(func() { a.groups, a.err = f.lookUp(ctx, d) })
	}
	lookups.Wait()
	return answers
}

// lookUp returns no targets and no error if the last record was removed.
func (f *Follower) lookUp(ctx context.Context, d monitoring.DNSTarget) ([]Group, error) {
	groups, err := f.ask(ctx, d, d.Name)
	if isNotFound(err) && !strings.HasSuffix(d.Name, ".") {
		// That answer may be about a search domain, after the server has refused the name itself.
		groups, err = f.ask(ctx, d, d.Name+".")
	}
	if isNotFound(err) {
		return nil, nil
	}
	return groups, err
}

func isNotFound(err error) bool {
	failure, ok := errors.AsType[*net.DNSError](err)
	return ok && failure.IsNotFound
}

func (f *Follower) ask(ctx context.Context, d monitoring.DNSTarget, name string) (groups []Group, err error) {
	add := func(host string, port uint16, labels map[string]string) {
		labels["__meta_dns_name"] = d.Name
		groups = append(groups, Group{[]string{net.JoinHostPort(host, strconv.Itoa(int(port)))}, labels})
	}
	if network, ok := map[string]string{"A": "ip4", "AAAA": "ip6"}[d.Type]; ok {
		var addresses []netip.Addr
		addresses, err = f.resolver.LookupNetIP(ctx, network, name)
		for _, a := range addresses {
			add(a.Unmap().String(), d.Port, map[string]string{})
		}
	} else {
		var records []*net.SRV
		_, records, err = f.resolver.LookupSRV(ctx, "", "", name)
		for _, r := range records {
			add(strings.TrimSuffix(r.Target, "."), r.Port, map[string]string{"__meta_dns_srv_record_target": r.Target, "__meta_dns_srv_record_port": strconv.Itoa(int(r.Port))})
		}
	}
	return groups, err
}
