package prometheus

import (
	"cmp"
	"net/url"
	"path/filepath"
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/targets"
)

// targetsNode is where the scrapes run whose targets are in files or DNS.
const targetsNode futago.FacilityID = "prometheus-targets"

// followed converts a job's file_sd_configs and dns_sd_configs to one monitor.
func (c *converter) followed(j *scrapeJob, dir string) error {
	t := &monitoring.Targets{Scheme: j.Scheme, Path: j.Path}
	if len(j.Params) > 0 {
		t.Path = cmp.Or(j.Path, "/metrics") + "?" + url.Values(j.Params).Encode()
	}
	for _, rule := range j.Relabel {
		t.Relabel = append(t.Relabel, targets.Declared(rule))
	}
	for _, sd := range j.FileSD {
		c.leaveOut(j.where+", file_sd_configs", sd.Other)
		for _, pattern := range sd.Files {
			absolute, _ := filepath.Abs(beside(dir, pattern)) // it succeeded for the configuration's file
			t.Files = append(t.Files, absolute)
			c.note(Approximated, j.where, "the leading manager reads %s, so keep it on both managers", absolute)
		}
		if err := c.addListedNodes(j, dir, sd.Files); err != nil {
			return err
		}
	}
	for _, sd := range j.DNSSD {
		c.leaveOut(j.where+", dns_sd_configs", sd.Other)
		for _, name := range sd.Names {
			t.DNS = append(t.DNS, monitoring.DNSTarget{Name: name, Type: strings.ToUpper(sd.Type), Port: sd.Port})
		}
	}
	s := j.shared
	s.Job, s.Targets = j.Name, t
	m, err := c.scheduled(j, &s, j.targets.Labels)
	if err != nil {
		return err
	}
	m.On, m.Description = targetsNode, j.source.describe(j.Name+", targets from files and DNS")
	old := c.earlier.claim(m.Description, func(monitoring.Monitor) bool { return true })
	if c.add(j.where, j.Name, m, old) != "" {
		c.addNode(futago.Node{ID: targetsNode, Platform: futago.PlatformOther, Description: "Runs the imported scrapes whose targets are in files or DNS."})
	}
	return nil
}

// addListedNodes gives the targets that files list today their nodes.
func (c *converter) addListedNodes(j *scrapeJob, dir string, patterns []string) error {
	for _, path := range c.glob(j.where, dir, patterns) {
		docs, err := readDocuments[[]targetGroup](path)
		if err != nil {
			return err
		}
		for _, g := range slices.Concat(docs...) {
			for _, address := range g.Targets {
				all, _ := j.targets.Relabelled(address, g.Labels) // the monitor reports a target that it cannot use
				s, err := j.targets.Scrape(j.shared, all)
				if err == nil && !targets.HasCredentials(address) {
					c.addNode(c.nodeOfInstance(j.where+", target "+address, address, s))
				}
			}
		}
	}
	return nil
}
