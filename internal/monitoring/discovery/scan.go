package discovery

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring/discovery/sweep"
	"github.com/futago/futago/internal/replica/record"
)

// ScansPath is the REST path of scans.
const ScansPath = "/api/v1/scans"

// Sequence orders all writes of scans and their findings.
const Sequence = "discovery"

// The stored classes. Findings has the hosts of each sweep.
const (
	Scans    record.Class[Scan]              = "discovery scan"
	Findings record.Class[[]sweep.FoundHost] = "discovery findings"
)

// Limits of scans.
const (
	MaxHosts = 4096
	MaxBytes = 8 << 20 // of one scan's findings

	maxWaiting  = 10
	maxKept     = 20 // started by users; each discovery keeps its last two besides
	maxProblems = 20
)

// The states of a scan.
const (
	Waiting    = "waiting"
	Running    = "running"
	Complete   = "complete"
	Incomplete = "incomplete"
)

// Scan is one pass over some ranges.
type Scan struct {
	ID        uint64       `json:"id"`
	Discovery string       `json:"discovery,omitempty" doc:"The discovery that scheduled it."`
	By        string       `json:"by,omitempty"`
	Request   string       `json:"request,omitempty" doc:"Identifies the request that started it."`
	Settings  ScanSettings `json:"settings"`
	State     string       `json:"state" enum:"waiting,running,complete,incomplete"`
	Created   time.Time    `json:"created"`
	Ended     time.Time    `json:"ended,omitzero"`
	Total     int          `json:"total" doc:"Addresses in its ranges."`
	Probed    int          `json:"probed"`
	Skipped   int          `json:"skipped" doc:"Addresses that could not be probed."`
	Found     int          `json:"found" doc:"Addresses that answered."`
	Bytes     int          `json:"bytes" doc:"The size of the findings."`
	Resumed   int          `json:"resumed,omitempty" doc:"How often it was interrupted, as by a failover, and continued."`
	Probers   []string     `json:"probers,omitempty" doc:"The names of the hosts that probed."`
	Problems  []string     `json:"problems,omitempty" doc:"Why it is incomplete."`
}

// Open reports whether the scan has not ended.
func (s *Scan) Open() bool { return s.State == Waiting || s.State == Running }

// AddProblem records a failed probe, up to a limit.
func (s *Scan) AddProblem(text string) {
	if len(s.Problems) >= maxProblems {
		text = "further problems are not listed"
	}
	if !slices.Contains(s.Problems, text) {
		s.Problems = append(s.Problems, text)
	}
}

// Skip gives up on the next addresses.
func (s *Scan) Skip(count int, reason string) {
	s.Skipped += count
	s.Problems = append(s.Problems, fmt.Sprintf("%d of %d addresses not probed: %s", count, s.Total, reason))
}

// Left is the number of addresses that are neither probed nor skipped.
func (s *Scan) Left() int { return s.Total - s.Probed - s.Skipped }

func nameOf(id uint64) string { return fmt.Sprintf("%012d", id) }

// Put adds the scan to a batch, with the hosts of its latest sweep. It ends a scan that has no address left.
func (s *Scan) Put(b *record.Batch, now time.Time, hosts ...sweep.FoundHost) error {
	if len(hosts) > 0 {
		if err := Findings.Put(b, fmt.Sprintf("%s/%06d", nameOf(s.ID), s.Found), hosts); err != nil {
			return err
		}
		s.Found, s.Bytes = s.Found+len(hosts), s.Bytes+len(b.Writes[len(b.Writes)-1].Value)
	}
	if s.Left() > 0 && (s.Found >= MaxHosts || s.Bytes >= MaxBytes) {
		s.Skip(s.Left(), fmt.Sprintf("a scan ends at %d hosts or %d MiB of findings; scan smaller ranges", MaxHosts, MaxBytes>>20))
	}
	if s.Open() && s.Left() == 0 {
		s.State, s.Ended = Complete, now.UTC()
		if len(s.Problems) > 0 {
			s.State = Incomplete
		}
	}
	return Scans.Put(b, nameOf(s.ID), *s)
}

// Enqueue numbers a new scan and adds it to a batch. For a repeated request, s becomes the stored scan.
func (s *Scan) Enqueue(ctx context.Context, r record.Reader, b *record.Batch, now time.Time) error {
	targets, err := s.Settings.Targets()
	if err != nil {
		return err
	}
	all, err := Scans.Scan(ctx, r, record.Range{})
	if err != nil {
		return err
	}
	s.ID, s.State, s.Created, s.Total = 1, Waiting, now.UTC(), len(targets)
	waiting := 0
	for _, other := range all {
		if s.Request != "" && other.Request == s.Request {
			*s = other
			return nil
		}
		s.ID = other.ID + 1
		if other.State == Waiting {
			waiting++
		}
	}
	if waiting >= maxWaiting {
		return futago.Errorf(futago.CodeConflict, "%d scans are already waiting", waiting).WithAction("see futago discover list, and futago discover stop")
	}
	return s.Put(b, now)
}

// Get returns a stored scan.
func Get(ctx context.Context, r record.Reader, id uint64) (Scan, error) {
	s, found, err := Scans.Get(ctx, r, nameOf(id))
	if err == nil && !found {
		err = futago.Errorf(futago.CodeNotFound, "scan %d does not exist", id).WithAction("see futago discover list")
	}
	return s, err
}

// Requested returns the stored scan that a request has started.
func Requested(ctx context.Context, r record.Reader, request string) (Scan, error) {
	all, err := Scans.Scan(ctx, r, record.Range{})
	if err != nil {
		return Scan{}, err
	}
	i := slices.IndexFunc(all, func(s Scan) bool { return s.Request == request })
	if i < 0 {
		return Scan{}, futago.Errorf(futago.CodeNotFound, "scan %s does not exist", request).WithAction("see futago discover list")
	}
	return all[i], nil
}

// Hosts returns what the scan has found.
func (s *Scan) Hosts(ctx context.Context, r record.Reader) ([]sweep.FoundHost, error) {
	parts, err := Findings.Scan(ctx, r, record.Prefix(nameOf(s.ID)+"/"))
	return slices.Concat(parts...), err
}

// Expired returns one of the stored scans that is no longer kept, or nil.
func Expired(all []Scan, discoveries []Discovery) *Scan {
	kept := map[string]int{}
	for i, s := range slices.Backward(all) {
		group, limit := "", maxKept
		if slices.ContainsFunc(discoveries, func(d Discovery) bool { return d.Name == s.Discovery }) {
			group, limit = s.Discovery, 2
		}
		kept[group]++
		if kept[group] > limit && !s.Open() {
			return &all[i]
		}
	}
	return nil
}

// Delete adds to a batch the deletion of some findings, and with the last ones that of the scan.
func (s *Scan) Delete(ctx context.Context, r record.Reader, b *record.Batch) error {
	within := record.Prefix(nameOf(s.ID) + "/")
	within.Limit = record.MaxWrites
	docs, err := r.Scan(ctx, string(Findings), within)
	for _, d := range docs {
		Findings.Delete(b, d.Name)
	}
	if len(docs) < within.Limit {
		Scans.Delete(b, nameOf(s.ID))
	}
	return err
}
