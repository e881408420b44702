package prometheus

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql/parser"

	"github.com/futago/futago/internal/metric/exposition"
	"github.com/futago/futago/internal/monitoring"
)

const (
	acceptHeader = "Accept"
	allowUTF8    = "allow-utf-8"
)

// naming is the settings that decide whether exporters escape their names.
type naming struct {
	Validation string `yaml:"metric_name_validation_scheme"`
	Escaping   string `yaml:"metric_name_escaping_scheme"`
}

// accept returns the header for the settings, or "" if there are none.
func (n naming) accept() string {
	switch {
	case n == naming{}:
		return ""
	case cmp.Or(n.Escaping, allowUTF8) == allowUTF8 && n.Validation != "legacy":
		return exposition.AcceptUTF8
	}
	return strings.ReplaceAll(exposition.AcceptUTF8, allowUTF8, cmp.Or(n.Escaping, "underscores"))
}

// setAccept copies the headers, which the targets of a job share. An empty value is the default.
func setAccept(s *monitoring.Scrape, value string) {
	headers := map[string]string{}
	maps.Copy(headers, s.Headers)
	headers[acceptHeader] = value
	if value == "" {
		delete(headers, acceptHeader)
	}
	s.Headers = nil
	if len(headers) > 0 {
		s.Headers = headers
	}
}

// chooseNames lets new scrapes ask for UTF-8 names if a rule uses one, because the files do not say
// which version of Prometheus reads them. An existing scrape keeps its choice, and so its series.
func (c *converter) chooseNames() {
	existing := map[string]string{}
	for _, m := range c.site.Monitors {
		if m.Scrape != nil {
			existing[m.Name] = m.Scrape.Headers[acceptHeader]
		}
	}
	wanted := c.usesUTF8
	for _, m := range c.Monitors {
		if m.Scrape == nil {
			continue
		}
		before, exists := existing[m.Name]
		given := m.Scrape.Headers[acceptHeader]
		wanted = wanted || given == exposition.AcceptUTF8
		switch {
		case exists && strings.Contains(before+given, "escaping="):
			setAccept(m.Scrape, before)
		case !exists && given == "" && c.usesUTF8:
			setAccept(m.Scrape, exposition.AcceptUTF8)
		}
	}
	if wanted && slices.Contains(slices.Collect(maps.Values(existing)), "") {
		c.note(Approximated, "existing scrapes", "they keep names such as queue_depth, which a rule on queue.depth does not find; to change that, remove a scrape and import it with the rules")
	}
}

// ruleNeeds is what a query expects of the stored series.
type ruleNeeds struct {
	utf8 bool
	// histogram says that it reads one, and buckets that this may be a classic one.
	histogram, buckets bool
	// native names a function that takes only native histograms.
	native string
}

func needsOf(query string) (needs ruleNeeds) {
	expr, err := parser.NewParser(parser.Options{}).ParseExpr(query)
	if err != nil {
		return needs
	}
	var names []string
	parser.Inspect(expr, func(node parser.Node, _ []parser.Node) error {
		switch n := node.(type) {
		case *parser.VectorSelector:
			metric := ""
			for _, m := range n.LabelMatchers {
				names = append(names, m.Name)
				if m.Name == exposition.Name && m.Type == labels.MatchEqual {
					metric = m.Value
					names = append(names, metric)
				}
			}
			recorded := strings.Contains(metric, ":")
			needs.buckets = needs.buckets || metric == "" || recorded || strings.Contains(metric, "bucket")
		case *parser.AggregateExpr:
			names = append(names, n.Grouping...)
		case *parser.Call:
			switch n.Func.Name {
			case "histogram_quantile", "histogram_fraction":
				needs.histogram = true
			case "histogram_avg", "histogram_count", "histogram_sum", "histogram_stddev", "histogram_stdvar":
				needs.native = n.Func.Name
			}
		}
		return nil
	})
	needs.buckets = needs.buckets || slices.Contains(names, "le")
	needs.utf8 = slices.ContainsFunc(names, func(name string) bool { return !exposition.PlainName(name) })
	return needs
}

func (c *converter) noteNeeds(where, query string) {
	needs := needsOf(query)
	c.usesUTF8 = c.usesUTF8 || needs.utf8
	if needs.native != "" || needs.histogram && !needs.buckets {
		c.note(LeftOut, where, "native histograms are not stored, so %s finds nothing; use the series _bucket, _sum and _count", cmp.Or(needs.native, "the query"))
	}
}
