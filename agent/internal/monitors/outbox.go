package monitors

import (
	"cmp"
	"crypto/rand"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"runtime/debug"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	bolt "go.etcd.io/bbolt"
	bolterrors "go.etcd.io/bbolt/errors"

	"github.com/futago/futago/agent/internal/logtail"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
)

const (
	// Above maxOutbox bytes, new results are dropped. Above maxBacklog, log files are not
	// read, so their records wait where they are.
	maxOutbox  = 64 << 20
	maxBacklog = 32 << 20
	// maxReport leaves room for the report's own JSON.
	maxReport = monitoring.MaxReportBytes - 4<<10
	// The results of a host's checks wait gatherTime for each other, if their interval is gatheredFrom or more.
	gatherTime   = 200 * time.Millisecond
	gatheredFrom = 10 * time.Second
)

var (
	entriesBucket = []byte("entries")
	offsetsBucket = []byte("offsets")
	planBucket    = []byte("plan")

	errDamaged = errors.New("the monitoring outbox is damaged")
)

// outbox stores the plan, unsent entries and the offsets of log files in one database.
type outbox struct {
	db     *bolt.DB
	stream string
	size   atomic.Int64
	filled chan struct{}
}

// openOutbox reads everything once, so that damage shows now rather than in a later crash.
func openOutbox(path string) (_ *outbox, plan monitoring.Plan, err error) {
	o := &outbox{stream: rand.Text(), filled: make(chan struct{}, 1)}
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		if p := recover(); p != nil { // how bbolt reports a bad page
			err = fmt.Errorf("%w: %v", errDamaged, p)
		}
		if err != nil && o.db != nil {
			_ = o.db.Close()
		}
	}()
	o.db, err = bolt.Open(path, 0o600, &bolt.Options{Timeout: time.Second})
	if _, system := errors.AsType[syscall.Errno](err); system || errors.Is(err, bolterrors.ErrTimeout) {
		return nil, plan, err
	} else if err != nil {
		return nil, plan, errors.Join(errDamaged, err)
	}
	o.db.MaxBatchDelay = gatherTime
	err = o.db.Update(func(tx *bolt.Tx) error {
		for _, name := range [][]byte{planBucket, offsetsBucket, entriesBucket} {
			b, err := tx.CreateBucketIfNotExists(name)
			if err != nil {
				return err
			}
			size, c := 0, b.Cursor()
			for k, v := c.First(); k != nil; k, v = c.Next() {
				size += len(v)
				if !json.Valid(v) {
					return errDamaged
				}
			}
			o.size.Store(int64(size)) // the entries come last
		}
		return get(tx.Bucket(planBucket), planBucket, &plan)
	})
	return o, plan, err
}

func get[T any](b *bolt.Bucket, key []byte, v *T) error {
	if doc := b.Get(key); doc != nil {
		return json.Unmarshal(doc, v)
	}
	return nil
}

func put[T any](b *bolt.Bucket, key []byte, v T) error {
	doc, err := json.Marshal(v)
	if err != nil {
		return err
	}
	return b.Put(key, doc)
}

// offsetsKey keeps a monitor's offsets through any change but that of its path.
func offsetsKey(a *monitoring.Assignment) string { return nameOf(a) + "/" + a.Check.Log.Path }

// bookmarkSuffix ends the key of an event log's position. No path has it.
const bookmarkSuffix = "/\x00"

// savePlan also forgets the offsets of monitors that are gone. It keeps those of nodes that
// the agent does not serve at the moment, as after a change of address.
func (o *outbox) savePlan(plan monitoring.Plan) error {
	return o.db.Update(func(tx *bolt.Tx) error {
		offsets, unused := tx.Bucket(offsetsBucket), map[string]bool{}
		err := offsets.ForEach(func(k, _ []byte) error {
			if name := strings.Split(string(k), "/"); len(name) > 1 && slices.Contains(plan.Nodes, futago.FacilityID(name[1])) || strings.HasSuffix(string(k), bookmarkSuffix) {
				unused[string(k)] = true
			}
			return nil
		})
		for _, a := range plan.Assignments {
			if a.Check.Log != nil {
				delete(unused, offsetsKey(&a))
			}
		}
		for _, a := range slices.Concat(plan.Assignments, plan.Relayed) {
			delete(unused, nameOf(&a)+bookmarkSuffix)
		}
		for k := range unused {
			err = cmp.Or(err, offsets.Delete([]byte(k)))
		}
		return cmp.Or(err, put(tx.Bucket(planBucket), planBucket, plan))
	})
}

// adoptBookmarks stores the leader's positions in the event logs that this agent has not been reading.
func (o *outbox) adoptBookmarks(committed map[string]json.RawMessage) error {
	if len(committed) == 0 {
		return nil
	}
	return o.db.Update(func(tx *bolt.Tx) (err error) {
		offsets := tx.Bucket(offsetsBucket)
		for name, at := range committed {
			if key := []byte(name + bookmarkSuffix); offsets.Get(key) == nil {
				err = cmp.Or(err, offsets.Put(key, at))
			}
		}
		return err
	})
}

func (o *outbox) offsets(a *monitoring.Assignment) (s logtail.State, err error) {
	err = o.db.View(func(tx *bolt.Tx) error { return get(tx.Bucket(offsetsBucket), []byte(offsetsKey(a)), &s) })
	return s, err
}

func entryKey(number uint64) []byte { return binary.BigEndian.AppendUint64(nil, number) }

// add commits a monitor's entries atomically with its offsets, if it has any.
func (o *outbox) add(a *monitoring.Assignment, offsets *logtail.State, entries ...monitoring.Entry) error {
	if o.size.Load() > maxOutbox {
		return fmt.Errorf("the outbox is full (%d bytes)", maxOutbox)
	}
	size, commit := 0, o.db.Update
	if measuresHost(a) && a.Every.D() >= gatheredFrom {
		commit = o.db.Batch
	}
	err := commit(func(tx *bolt.Tx) (err error) {
		size = 0 // a batch may repeat this
		b := tx.Bucket(entriesBucket)
		b.FillPercent = 1 // keys only ascend
		for _, e := range entries {
			number, failed := b.NextSequence()
			e.Stream, e.Number, e.Monitor, e.Node = o.stream, number, a.Monitor, a.Node
			err = cmp.Or(err, failed, put(b, entryKey(number), e))
			size += len(b.Get(entryKey(number)))
			if e.Bookmark != nil {
				err = cmp.Or(err, tx.Bucket(offsetsBucket).Put([]byte(nameOf(a)+bookmarkSuffix), e.Bookmark))
			}
		}
		if offsets != nil {
			err = cmp.Or(err, put(tx.Bucket(offsetsBucket), []byte(offsetsKey(a)), offsets))
		}
		return err
	})
	if err == nil {
		o.size.Add(int64(size))
		signal(o.filled)
	}
	return err
}

// oldest returns the next report.
func (o *outbox) oldest() (r monitoring.Report, err error) {
	err = o.db.View(func(tx *bolt.Tx) error {
		size, c := 0, tx.Bucket(entriesBucket).Cursor()
		whole := 0 // entries before the current group of joined ones
		for k, v := c.First(); k != nil; k, v = c.Next() {
			var e monitoring.Entry
			if err := json.Unmarshal(v, &e); err != nil {
				return err
			}
			size += len(v)
			if !e.Joined {
				whole = len(r.Entries)
			}
			full := size > maxReport || len(r.Entries) == monitoring.MaxReportEntries
			if len(r.Entries) > 0 && (full || e.Stream != r.Entries[0].Stream) {
				r.Entries = r.Entries[:cmp.Or(whole, len(r.Entries))]
				break
			}
			r.Entries = append(r.Entries, e)
		}
		return nil
	})
	return r, err
}

// remove deletes the entries of a report that the leader has accepted.
func (o *outbox) remove(r monitoring.Report) error {
	size := 0
	err := o.db.Update(func(tx *bolt.Tx) (err error) {
		b := tx.Bucket(entriesBucket)
		for _, e := range r.Entries {
			size += len(b.Get(entryKey(e.Number)))
			err = cmp.Or(err, b.Delete(entryKey(e.Number)))
		}
		return err
	})
	if err == nil {
		o.size.Add(-int64(size))
	}
	return err
}

func signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
