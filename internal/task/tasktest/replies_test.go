package tasktest_test

import (
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/futago/futago/internal/test/tier"
)

// The columns of the table in testdata/replies.md that have replies.
const (
	success      = "Success"
	refusal      = "Refusal"
	overload     = "Overload"
	wrongAddress = "Wrong address"
)

// reply is one entry of that table.
type reply struct {
	service, setUp, column string
	status                 int
	body, outcome          string
}

var replyEntry = regexp.MustCompile("^`(\\d{3}) ?([^`]*)` ([a-z]+)$")

// documentedReplies returns the entries of each service. It fails on a cell that it cannot read.
func documentedReplies(t *testing.T) (services [][]reply) {
	page, err := os.ReadFile("testdata/replies.md")
	if err != nil {
		t.Fatal(err)
	}
	columns := []string{success, refusal, overload, wrongAddress}
	_, table, found := strings.Cut(string(page), strings.Join(columns, " | ")+" |\n")
	if !found {
		t.Fatal("the page has no table of services")
	}
	table, _, _ = strings.Cut(table, "\n\n")
	for _, row := range strings.Split(table, "\n")[1:] {
		cells := strings.Split(strings.Trim(row, "| "), " | ")
		if len(cells) != 2+len(columns) {
			t.Fatalf("this row has %d cells: %s", len(cells), row)
		}
		var list []reply
		for i, column := range columns {
			for entry := range strings.SplitSeq(cells[2+i], "; ") {
				m := replyEntry.FindStringSubmatch(entry)
				if m == nil {
					t.Fatalf("%s: cannot read %q", cells[0], entry)
				}
				status, _ := strconv.Atoi(m[1]) // three digits
				list = append(list, reply{cells[0], strings.Trim(cells[1], "`"), column, status, m[2], m[3]})
			}
		}
		services = append(services, list)
	}
	return services
}

// expect compares what has happened with the table. Only a success may go unreported.
func (r reply) expect(t *testing.T, got string) {
	t.Helper()
	isGood := got == "delivered" || got == "confirmed"
	if got != r.outcome || isGood != (r.column == success) {
		t.Errorf("%s, %s: %d %s was %s, want %s", r.service, r.column, r.status, r.body, got, r.outcome)
	}
}

// TestSimDocumentedReplies plays each reply in testdata/replies.md, and looks at what an operator would see.
func TestSimDocumentedReplies(t *testing.T) {
	var channels, destinations, providers []reply
	for _, list := range documentedReplies(t) {
		switch list[0].setUp {
		case "oidc":
			providers = append(providers, list...)
		case "remote_write", "clickhouse":
			destinations = append(destinations, list...)
		default:
			channels = append(channels, list...)
		}
	}
	t.Run("channels", func(t *testing.T) {
		tier.Long(t)
		playChannels(t, channels)
	})
	const limit = 16 // of a cluster
	for part := range slices.Chunk(destinations, limit) {
		t.Run("destinations", func(t *testing.T) { playDestinations(t, part) })
	}
	t.Run("providers", func(t *testing.T) {
		for _, r := range providers {
			r.expect(t, playProvider(t, r))
		}
	})
}
