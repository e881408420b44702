package prometheus

import (
	"cmp"
	"errors"
	"net"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/relabel"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/metric/exposition"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/promalert"
	"github.com/futago/futago/internal/monitoring/targets"
)

// confirmScrapes failed scrapes raise the alert of an imported target.
const confirmScrapes = 3

// scrapeJob is a job with what its targets share.
type scrapeJob struct {
	*job
	where   string
	source  source
	shared  monitoring.Scrape
	targets targets.Job
	seen    map[string]bool // targets
}

func (c *converter) job(path, dir string, j *job) (err error) {
	s := scrapeJob{job: j, where: path + ", job " + j.Name, source: jobsOf(path), seen: map[string]bool{}}
	for _, r := range slices.Concat(j.Relabel, j.MetricRelabel) {
		if r == nil {
			return futago.Errorf(futago.CodeInvalid, "%s: a relabelling rule is empty", s.where)
		} else if err := r.Validate(model.UTF8Validation); err != nil {
			return futago.Errorf(futago.CodeInvalid, "%s: %v", s.where, err)
		}
	}
	if j.Name == "" {
		return futago.Errorf(futago.CodeInvalid, "%s: a scrape configuration has no job_name", path)
	}
	if s.shared, err = c.client(s.where, dir, j); err != nil {
		c.note(LeftOut, s.where, "the whole job: %v", err)
		return nil
	}
	c.leaveOut(s.where, j.Other)
	setAccept(&s.shared, cmp.Or(s.shared.Headers[acceptHeader], j.Naming.accept(), c.global.Naming.accept()))
	s.shared.HonorLabels, s.shared.IgnoreTimestamps = j.HonorLabels, j.HonorTimestamps != nil && !*j.HonorTimestamps
	s.shared.SampleLimit = cmp.Or(j.SampleLimit, c.global.SampleLimit)
	if s.shared.SampleLimit > exposition.MaxSamples {
		s.shared.SampleLimit = 0
		c.note(Approximated, s.where, "sample_limit is %d", exposition.MaxSamples)
	}
	if j.HonorLabels {
		c.note(Approximated, s.where, "its series and their alerts belong to the target's node, whatever their label instance says")
	}
	c.metricFilters(&s)
	s.targets = c.targetsOf(j)
	static := 0
	for _, g := range j.Static {
		c.leaveOut(s.where+", targets", g.Other)
		for _, address := range g.Targets {
			static++
			c.target(&s, address, g.Labels)
		}
	}
	if len(j.FileSD)+len(j.DNSSD) > 0 {
		return c.followed(&s, dir)
	}
	if static == 0 {
		c.note(LeftOut, s.where, "the whole job: it has no static targets")
	}
	return nil
}

// metricFilters converts the rules that keep or drop metrics by name.
func (c *converter) metricFilters(j *scrapeJob) {
	var drops []string
	renamed := false
	for i, r := range j.MetricRelabel {
		byName, pattern := !renamed && slices.Equal(r.SourceLabels, model.LabelNames{exposition.Name}), "^(?:"+r.Regex.String()+")$"
		switch {
		case byName && r.Action == relabel.Drop:
			drops = append(drops, pattern)
		case byName && r.Action == relabel.Keep && j.shared.Keep == "":
			j.shared.Keep = monitoring.Pattern(pattern)
		default:
			renamed = renamed || r.TargetLabel == exposition.Name
			c.note(LeftOut, j.where, "metric_relabel_configs[%d] (%s): only drops and one keep by __name__ are supported, so the series differ from Prometheus's", i, r.Action)
		}
	}
	j.shared.Drop = monitoring.Pattern(strings.Join(drops, "|"))
}

func (c *converter) targetsOf(j *job) targets.Job {
	interval := cmp.Or(j.Interval, c.global.ScrapeInterval, model.Duration(time.Minute))
	return targets.Job{Params: j.Params, Relabel: j.Relabel, Labels: map[string]string{
		exposition.Job: j.Name, model.SchemeLabel: cmp.Or(j.Scheme, "http"), model.MetricsPathLabel: cmp.Or(j.Path, "/metrics"),
		model.ScrapeIntervalLabel: interval.String(),
		model.ScrapeTimeoutLabel:  cmp.Or(j.Timeout, min(cmp.Or(c.global.ScrapeTimeout, model.Duration(10*time.Second)), interval)).String(),
	}}
}

func (c *converter) target(j *scrapeJob, address string, own map[string]string) {
	if targets.HasCredentials(address) {
		c.note(LeftOut, j.where, "a target with credentials in its address, which everyone could read in its labels")
		return
	}
	where := j.where + ", target " + address
	all, err := j.targets.Relabelled(address, own)
	if err != nil {
		c.note(LeftOut, where, "%v", err)
		return
	} else if all == nil {
		c.note(LeftOut, where, "relabel_configs drop it, as they do in Prometheus")
		return
	}
	m, err := c.monitor(j, all)
	if err != nil {
		c.note(LeftOut, where, "%v", err)
		return
	}
	key := targets.Identity(m.Scrape)
	if j.seen[key] {
		return // Prometheus also scrapes it once
	}
	j.seen[key] = true
	if isLoopback(promalert.HostOf(all[model.AddressLabel])) {
		c.note(Approximated, j.where, "%s now means the leading manager's host; change it unless the exporter runs on both managers", all[model.AddressLabel])
	}
	node := c.nodeOfInstance(where, address, m.Scrape)
	m.On = node.ID
	if len(m.Scrape.Labels) == 0 {
		m.Scrape.Labels = nil
	}
	m.Description = j.source.describe(j.Name + ", target " + address)
	old := c.earlier.claim(m.Description, func(o monitoring.Monitor) bool { return o.Scrape != nil && o.Scrape.URL == m.Scrape.URL })
	if old == nil {
		old = c.earlier.claim(m.Description, func(monitoring.Monitor) bool { return true })
	}
	if c.add(where, j.Name+"-"+strings.TrimSuffix(strings.TrimPrefix(strings.TrimPrefix(address, "https://"), "http://"), "/"), m, old) != "" {
		c.addNode(node)
		c.note(Approximated, "all targets", "%d failed scrapes in a row raise an alert, besides any rule on up", confirmScrapes)
	}
}

func isLoopback(host string) bool {
	a, _ := netip.ParseAddr(host) // a name is not a loopback address
	return a.IsLoopback() || a.IsUnspecified() || strings.EqualFold(host, "localhost")
}

// monitor converts the final labels of a target.
func (c *converter) monitor(j *scrapeJob, all map[string]string) (m monitoring.Monitor, _ error) {
	s, err := j.targets.Scrape(j.shared, all)
	if err != nil {
		return m, err
	}
	if s.Instance != all[exposition.Instance] {
		c.note(Approximated, j.where, "the label instance of a target without a port has none, as in Prometheus 3; Prometheus 2 adds it")
	}
	if s.Job == "" {
		c.note(Approximated, j.where, "relabel_configs remove the label job, which is the monitor's name instead")
	}
	return c.scheduled(j, s, all)
}

// scheduled gives a scrape the interval and timeout that its labels have.
func (c *converter) scheduled(j *scrapeJob, s *monitoring.Scrape, all map[string]string) (m monitoring.Monitor, _ error) {
	interval, err1 := model.ParseDuration(all[model.ScrapeIntervalLabel])
	timeout, err2 := model.ParseDuration(all[model.ScrapeTimeoutLabel])
	if err := errors.Join(err1, err2); err != nil {
		return m, err
	}
	if time.Duration(timeout) > monitoring.MaxTimeout {
		timeout = model.Duration(monitoring.MaxTimeout)
		c.note(Approximated, j.where, "the timeout is %s", timeout)
	}
	return monitoring.Monitor{Every: c.interval(j.where, interval), Timeout: futago.Duration(timeout), Confirm: confirmScrapes, Scrape: s}, nil
}

// nodeOfInstance gives all targets of one instance the same node, so that their series match.
func (c *converter) nodeOfInstance(where, address string, s *monitoring.Scrape) futago.Node {
	instance, named := cmp.Or(s.Instance, address), s.Labels[exposition.Node] != ""
	if _, _, err := net.SplitHostPort(instance); err == nil || promalert.NodeOf(c.site.Nodes, instance) != "" {
		address = instance // the exporter reports on that host
	}
	n := c.nodeOf(where, promalert.HostOf(address), s)
	switch first, known := c.instances[instance]; {
	case !known:
		c.instances[instance] = n
	case first.ID == n.ID || named:
	default:
		c.note(Approximated, where, "it belongs to node %s, which has the same instance", first.ID)
		return first
	}
	return n
}

// nodeOf returns the node of a target: the one that its label node names, or else that of its host.
func (c *converter) nodeOf(where, host string, s *monitoring.Scrape) futago.Node {
	label := s.Labels[exposition.Node]
	n := futago.Node{ID: futago.FacilityID(label), Platform: futago.PlatformOther}
	known := promalert.NodeOf(c.site.Nodes, host)
	if _, scope := c.site.Nodes.Scope(n.ID); scope || !n.ID.Valid() {
		n.ID = cmp.Or(known, futago.FacilityID(identifier(host)))
	}
	if _, scope := c.site.Nodes.Scope(n.ID); scope {
		n.ID = futago.FacilityID(identifier("host-" + host))
	}
	if stored, found := c.site.Nodes.Node(n.ID); found && stored.Unmanaged {
		c.note(Approximated, where, "node %s is unmanaged, so it is not scraped", n.ID)
	}
	a, err := netip.ParseAddr(host)
	switch {
	case known != "": // a second node with the address would also receive its traps
	case err == nil && !a.IsUnspecified():
		n.Addresses = []netip.Addr{a.WithZone("").Unmap()}
	case err != nil:
		n.HostNames = []string{host}
	}
	if c.site.Nodes.Edit().Import(futago.Repository{Nodes: []futago.Node{n}}, false) != nil {
		n.Addresses, n.HostNames = nil, nil // the monitor has its own URL
	}
	return n
}
