package access

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/tidwall/gjson"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/text/shorten"
)

// AuditPath is the REST path of the audit trail.
const AuditPath = "/api/v1/audit"

// Outcomes of a request.
const (
	Done     = "done"
	Unknown  = "unknown"
	Failed   = "failed"
	Refused  = "refused"
	SignedIn = "signed-in"
	// Omitted marks an entry that only counts others.
	Omitted = "omitted"
)

// Entry is one request in the audit trail. It contains no secrets.
type Entry struct {
	ID      uint64          `json:"id"`
	At      time.Time       `json:"at"`
	Member  futago.MemberID `json:"member" doc:"The manager that handled it."`
	Who     string          `json:"who,omitempty"`
	From    string          `json:"from,omitempty" doc:"The client's address, or local."`
	Request string          `json:"request,omitempty" doc:"Method and path."`
	Outcome string          `json:"outcome" enum:"done,unknown,failed,refused,signed-in,omitted"`
	Status  int             `json:"status,omitempty"`
	Detail  string          `json:"detail,omitempty" doc:"An operation's arguments."`
	Changes []Change        `json:"changes,omitempty"`
}

// Change is an object before and after a request. An absent side did not exist.
type Change struct {
	Object    string          `json:"object"`
	Before    json.RawMessage `json:"before,omitempty"`
	After     json.RawMessage `json:"after,omitempty"`
	Truncated bool            `json:"truncated,omitempty" doc:"Both sides were left out for their size."`
}

// Changes and attempts expire separately, so that refused requests cannot push out changes.
const (
	classChanges  record.Class[Entry] = "audit change"
	classAttempts record.Class[Entry] = "audit attempt"
)

func (e *Entry) class() record.Class[Entry] {
	if e.Outcome == Done || e.Outcome == Unknown {
		return classChanges
	}
	return classAttempts
}

func docName(id uint64) string { return fmt.Sprintf("%016x", id) }

// Query selects entries.
type Query struct {
	Who     string `query:"who" maxLength:"200" doc:"A user, or \"token NAME\"."`
	Object  string `query:"object" maxLength:"200" doc:"Part of a path, such as nodes/web1."`
	Outcome string `query:"outcome" enum:"done,unknown,failed,refused,signed-in,omitted"`
	Before  uint64 `query:"before" doc:"The previous page's next."`
	Limit   int    `query:"limit" minimum:"1" maximum:"1000" default:"100"`

	From time.Time `query:"from"`
	To   time.Time `query:"to" doc:"Exclusive."`
	// About has the subjects for [Index.List]. It is for timelines and situations.
	About []string
}

func (q Query) limit() int { return cmp.Or(q.Limit, 100) }

func (q Query) covers(at time.Time) bool {
	return !at.Before(q.From) && (q.To.IsZero() || at.Before(q.To))
}

func (q Query) selects(e *Entry) bool {
	if !q.covers(e.At) {
		return false
	}
	return cmp.Or(q.Who, e.Who) == e.Who && cmp.Or(q.Outcome, e.Outcome) == e.Outcome && (strings.Contains(e.Request, q.Object) ||
		slices.ContainsFunc(e.Changes, func(c Change) bool { return c.Matches(q.Object) }))
}

// Matches reports whether a text is part of the path of the changed object, or of a node whose own values it changes.
func (c Change) Matches(part string) bool {
	if strings.Contains(c.Object, part) {
		return true
	}
	nodes := slices.Concat(gjson.GetBytes(c.Before, "uses.#.node").Array(), gjson.GetBytes(c.After, "uses.#.node").Array())
	return slices.ContainsFunc(nodes, func(id gjson.Result) bool { return strings.Contains("nodes/"+id.Str, part) })
}

// Page lists entries, newest first.
type Page struct {
	Entries []Entry `json:"entries"`
	Next    uint64  `json:"next,omitempty" doc:"The cursor of the next page. A search may return it with an empty page."`
}

// Limits of one page.
const (
	scanStep     = 64
	skipStep     = 8192
	maxScanBytes = 16 << 20
)

// newest returns the entries of both classes in a descending range. It decodes only those within the limit.
func (q Query) newest(ctx context.Context, r record.Reader, within record.Range) ([]Entry, error) {
	changes, err := r.Scan(ctx, string(classChanges), within)
	if len(changes) == within.Limit {
		within.After = changes[len(changes)-1].Name
	}
	attempts, failure := r.Scan(ctx, string(classAttempts), within)
	docs := slices.Concat(changes, attempts)
	slices.SortFunc(docs, func(a, b record.Doc) int { return cmp.Compare(b.Name, a.Name) })
	list := make([]Entry, min(len(docs), within.Limit))
	for i := 0; err == nil && i < len(list); i++ {
		err = json.Unmarshal(docs[i].Value, &list[i])
	}
	return list, cmp.Or(err, failure)
}

// step returns how many entries are read at once. Without a filter, one more than the page lacks shows whether another page follows.
func (q Query) step(lacking int) int {
	if q.Who != "" || q.Object != "" || q.Outcome != "" || !q.From.IsZero() || !q.To.IsZero() {
		return scanStep
	}
	return min(lacking+1, scanStep)
}

// start returns the cursor from which a query is searched.
func (q Query) start(ctx context.Context, r record.Reader) (uint64, error) {
	nothingToSkip := q.To.IsZero() || q.To.After(time.Now())
	if q.Before != 0 || nothingToSkip {
		return q.Before, nil
	}
	return record.SkipAfter(q.To, func(below uint64) (uint64, time.Time, error) {
		list, err := q.newest(ctx, r, record.Range{Before: docName(below), Descending: true, Limit: 1})
		if len(list) == 0 {
			return 0, time.Time{}, err
		}
		return list[0].ID, list[0].At, err
	})
}

// List returns a page of the audit trail.
func List(ctx context.Context, r record.Reader, q Query) (Page, error) {
	before, err := q.start(ctx, r)
	if err != nil {
		return Page{}, err
	}
	page := Page{Entries: []Entry{}, Next: before}
	for scanned := 0; scanned < maxScanBytes; {
		within := record.Range{Descending: true, Limit: q.step(q.limit() - len(page.Entries))}
		if page.Next > 0 {
			within.Before = docName(page.Next)
		}
		all, err := q.newest(ctx, r, within)
		if err != nil || len(all) == 0 {
			return Page{Entries: page.Entries}, err
		}
		// An entry may be committed late, so one old entry does not end the search.
		if !slices.ContainsFunc(all, func(e Entry) bool { return !e.At.Before(q.From) }) {
			return Page{Entries: page.Entries}, nil
		}
		for _, e := range all {
			if len(page.Entries) == q.limit() {
				return page, nil
			}
			page.Next = e.ID
			scanned += e.size()
			if q.selects(&e) {
				page.Entries = append(page.Entries, e)
			}
		}
		page.Next, err = q.skipOthers(ctx, r, page.Next)
		if err != nil {
			return Page{}, err
		}
	}
	return page, nil
}

// skipOthers moves a cursor past up to skipStep entries that cannot be by the query's user.
func (q Query) skipOthers(ctx context.Context, r record.Reader, before uint64) (uint64, error) {
	if q.Who == "" {
		return before, nil
	}
	who, _ := json.Marshal(q.Who) // strings always encode
	after := before - min(before, skipStep)
	next, err := q.newest(ctx, r, record.Range{After: docName(after), Before: docName(before), Containing: `"who":` + string(who), Descending: true, Limit: 1})
	if len(next) > 0 {
		after = next[0].ID
	}
	return after + 1, err
}

// Limits of one entry.
const (
	maxRequest     = 300
	maxDetail      = 4 << 10
	maxChangeBytes = 256 << 10
)

// size estimates the length of the JSON.
func (e *Entry) size() int {
	n := 200 + len(e.Request) + len(e.Detail)
	for _, c := range e.Changes {
		n += 40 + len(c.Object) + len(c.Before) + len(c.After)
	}
	return n
}

func (e *Entry) truncate() {
	cut := shorten.Marked
	if n := len(e.Changes); n > record.MaxWrites {
		e.Changes, e.Detail = slices.Clone(e.Changes[:record.MaxWrites]), fmt.Sprintf("the first of %d changes", n)
	}
	e.Request, e.Detail = cut(e.Request, maxRequest), cut(e.Detail, maxDetail)
	left := maxChangeBytes
	for i, c := range e.Changes {
		if n := len(c.Before) + len(c.After); n <= left {
			left -= n
		} else {
			e.Changes[i] = Change{Object: c.Object, Truncated: true}
		}
	}
}

// ImportChange lists the fields of a node or scope that differ.
func ImportChange(d node.Difference) Change {
	c := Change{Object: "nodes/" + string(d.ID)}
	if d.Scope {
		c.Object = "scopes/" + string(d.ID)
	}
	before, after := map[string]string{}, map[string]string{}
	for _, f := range d.Fields {
		before[f.Field], after[f.Field] = f.Old, f.New
	}
	if d.Effect != node.Added {
		c.Before, _ = json.Marshal(before) // strings always encode
	}
	if d.Effect != node.Removed {
		c.After, _ = json.Marshal(after)
	}
	return c
}
