package timeseries

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/labels"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/samples"
)

// eachMatch visits the series of some selectors, or all, within a window unless that is nil.
// With a label, it may leave out series whose value it has already visited.
func (s Source) eachMatch(ctx context.Context, selectors []string, w *window, label string, visit func(samples.Series, labels.Labels) error) error {
	var patterns patternCost
	lists := valueLists{}
	var shortened []string
	for _, selector := range selectors {
		selector = lists.shorten(selector)
		shortened = append(shortened, selector)
		if len(selector) > maxQueryBytes {
			return futago.Errorf(futago.CodeInvalid, "match[]: a selector is longer than %d bytes", maxQueryBytes)
		} else if err := patterns.addMatchers(selector); err != nil {
			return err
		}
	}
	sets, err := promQL().ParseMetricSelectors(shortened)
	switch {
	case err != nil:
		return futago.Errorf(futago.CodeInvalid, "match[]: %v", err)
	case len(sets) > maxSelectors:
		return futago.Errorf(futago.CodeInvalid, "match[]: the limit is %d selectors", maxSelectors)
	case len(sets) == 0:
		sets = [][]*labels.Matcher{nil}
	}
	for _, matchers := range sets {
		sel := newSelector(matchers, lists, cmp.Or(w, &window{}).from)
		sel.window = w
		if err := s.eachValue(ctx, sel, label, visit); err != nil {
			return err
		}
	}
	return nil
}

// listing collects the distinct entries of a reply, within the memory of queries.
type listing struct {
	reservation
	found map[string]bool
	size  int
	limit int
}

var errListed = errors.New("the list has reached the caller's limit")

func (l *listing) add(entry string) error {
	if l.found[entry] {
		return nil
	}
	const overhead = 96
	l.found[strings.Clone(entry)] = true // a label would keep all the others of its series
	l.size += overhead + len(entry)
	switch {
	case len(l.found) >= l.limit:
		return errListed
	case len(l.found) > maxQuerySeries:
		return ErrTooManySeries
	}
	return l.raise(labelCopies * float64(l.size)) // the other copies are garbage, which the collector may be slow to free
}

// windowOf returns the range of a request, or nil if it has none.
func windowOf(form url.Values) (w *window, _ error) {
	start, err := timeOf(form, "start", time.Unix(0, 0))
	if err != nil {
		return nil, err
	}
	end, err := timeOf(form, "end", time.Unix(maxSeconds, 0))
	if err != nil {
		return nil, err
	}
	if form.Has("start") || form.Has("end") {
		w = &window{start.UnixMilli(), end.UnixMilli()}
	}
	return w, nil
}

// serveListing answers with the entries that collect adds for the series of match[], sorted.
func (s Source) serveListing(w http.ResponseWriter, r *http.Request, collect func(*listing, samples.Series, labels.Labels) error, appendJSON func([]byte, *string) []byte) error {
	within, err := windowOf(r.Form)
	if err != nil {
		return err
	}
	l := &listing{pool: clientPool(), budget: budgetOf(r.Context()), found: map[string]bool{}, limit: limitOf(r.Form)}
	defer l.release()
	err = s.eachMatch(r.Context(), r.Form["match[]"], within, labelInPath(r), func(series samples.Series, own labels.Labels) error {
		return collect(l, series, withNode(own, series.Node))
	})
	if err != nil && !errors.Is(err, errListed) {
		return err
	}
	w.Header().Set("Content-Type", "application/json")
	out := bufio.NewWriter(w) // its errors mean that the client is gone
	_, _ = out.WriteString(`{"status":"success","data":`)
	writeList(out, slices.Sorted(maps.Keys(l.found)), appendJSON)
	_, _ = out.WriteString("}\n")
	_ = out.Flush()
	return nil
}

func (s Source) serveSeries(w http.ResponseWriter, r *http.Request) error {
	if !r.Form.Has("match[]") {
		return futago.Errorf(futago.CodeInvalid, "match[]: is required")
	}
	collect := func(l *listing, _ samples.Series, set labels.Labels) error {
		doc, _ := set.MarshalJSON() // strings always encode
		return l.add(string(doc))
	}
	return s.serveListing(w, r, collect, func(b []byte, doc *string) []byte { return append(b, *doc...) })
}

// serveLabels lists the names of labels, or the values of the one in the path. Those of scope are
// the scopes of the series' nodes.
func (s Source) serveLabels(w http.ResponseWriter, r *http.Request) error {
	name, nodes := labelInPath(r), map[futago.FacilityID]bool{}
	var entries []string
	collect := func(l *listing, series samples.Series, set labels.Labels) error {
		entries = entries[:0]
		if (name == "" || name == labelScope) && !nodes[series.Node] && !set.Has(labelScope) {
			nodes[series.Node] = true
			for _, scope := range s.Nodes.ScopesOf(series.Node) {
				if name == "" {
					entries = append(entries, labelScope)
				} else if s.Visible == nil || s.Visible(scope) {
					entries = append(entries, string(scope))
				}
			}
		}
		set.Range(func(l labels.Label) {
			switch name {
			case "":
				entries = append(entries, l.Name)
			case l.Name:
				entries = append(entries, l.Value)
			}
		})
		for _, entry := range entries {
			if err := l.add(entry); err != nil {
				return err
			}
		}
		return nil
	}
	return s.serveListing(w, r, collect, func(b []byte, text *string) []byte { return appendTextJSON(b, *text) })
}

// labelInPath reads a name in the encoding of Prometheus 3, where service.name is U__service_2e_name.
func labelInPath(r *http.Request) string {
	return model.UnescapeName(r.PathValue("name"), model.ValueEncodingEscaping)
}
