package replay

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/atomicfile"
	"github.com/futago/futago/internal/text/aligned"
)

// Report is what the two histories differ in.
type Report struct {
	// Path is where the other history lies, Cluster the name of its cluster.
	Path    string `json:"path"`
	Cluster string `json:"cluster"`
	// Shared is the last milestone that both have.
	Shared futago.Milestone `json:"shared"`
	// Replay is what was brought in, or in a dry run what would be.
	Replay futago.Replay `json:"replay"`
	DryRun bool          `json:"dry_run"`
	// Differences are the settings and records that are not the same. None of them is
	// ever carried over. ChangesKnown is whether it could be told who made them.
	Differences  []Difference `json:"differences"`
	ChangesKnown bool         `json:"changes_known"`
	// Alerts are those of event rules that the missing events would have raised or ended.
	Alerts []RuleAlert `json:"alerts,omitempty"`
	// Problems are what could not be read of the other history, in sentences.
	Problems []string `json:"problems,omitempty"`
	// Files hold this report, as JSON and as text; none in a dry run.
	Files []string `json:"files,omitempty"`
}

// write puts the report beside the other history.
func (r *Report) write() error {
	r.Files = []string{r.Path + "-replay.json", r.Path + "-replay.txt"}
	doc, err := json.MarshalIndent(r, "", "  ")
	if err != nil {
		return err
	}
	var text strings.Builder
	t := aligned.NewWriter(&text)
	r.Table(t)
	if err := t.Flush(); err != nil {
		return err
	}
	return errors.Join(atomicfile.Write(r.Files[0], append(doc, '\n'), 0o600), atomicfile.Write(r.Files[1], []byte(text.String()), 0o600))
}

// summary is the sentence for the history.
func (r *Report) summary() string {
	host, err := os.Hostname()
	if err != nil {
		host = "this host"
	}
	return fmt.Sprintf("what manager %s recorded alone after entry %d was imported: %d events that were missing, and its copies of %d others; "+
		"%d settings and records differ and stay as they are, see %s on %s",
		r.Replay.Member, r.Shared.Entry, r.Replay.New, r.Replay.Known, len(r.Differences), r.Files[1], host)
}

// Table writes the report as lines of cells, for a tabwriter.
func (r *Report) Table(w io.Writer) {
	row := func(cells ...string) { fmt.Fprintln(w, strings.Join(cells, "\t")) }
	row("History", fmt.Sprintf("of manager %s, cluster %q, in %s", r.Replay.Member, r.Cluster, r.Path))
	if r.Shared.Entry > 0 {
		row("Shared", fmt.Sprintf("everything up to entry %d, at %s", r.Shared.Entry, stamp(r.Shared.At)))
	} else {
		row("Shared", "only the beginning")
	}
	if e := r.Replay; e.New+e.Known == 0 {
		row("Events", "the cluster has them all")
	} else {
		were, get := "are", "would get"
		if !r.DryRun {
			were, get = "were", "got"
		}
		row("Missing events", fmt.Sprintf("%d %s only in this history", e.New, were))
		row("Known events", fmt.Sprintf("%d %s the copies that manager %s received", e.Known, get, e.Member))
		row("Arrived", stamp(e.First)+" to "+stamp(e.Last))
	}
	r.alertRows(row)
	for _, p := range r.Problems {
		row("Unreadable", printable(p))
	}
	if len(r.Differences) == 0 {
		row("Settings", "the same")
		return
	}
	row("Settings", "these differ, and are not imported:")
	row()
	row("WHAT", "FIELD", "IN THIS HISTORY", "IN THE CLUSTER", "WRITTEN HERE BY")
	// Changes that the cluster lacks come first, because its own later ones can be many.
	written := slices.DeleteFunc(slices.Clone(r.Differences), func(d Difference) bool { return d.By == "" })
	others := slices.DeleteFunc(slices.Clone(r.Differences), func(d Difference) bool { return d.By != "" })
	for _, d := range slices.Concat(written, others) {
		by := ""
		switch {
		case d.By != "":
			by = fmt.Sprintf("%s, %s", d.By, stamp(d.At))
		case !r.ChangesKnown:
			by = "not known"
		}
		row(d.What, d.Field, cell(d.There), cell(d.Here), printable(by))
	}
}

func stamp(t time.Time) string { return t.UTC().Format("2006-01-02 15:04:05 UTC") }

// cellMost is how much of a value the table shows.
const cellMost = 60

func cell(s string) string {
	s = printable(s)
	if s == "" {
		return "-"
	}
	if r := []rune(s); len(r) > cellMost {
		return string(r[:cellMost]) + "…"
	}
	return s
}

// printable keeps what somebody wrote from steering a terminal or the table.
func printable(s string) string {
	return strings.Map(func(r rune) rune {
		if !unicode.IsPrint(r) {
			return unicode.ReplacementChar
		}
		return r
	}, s)
}
