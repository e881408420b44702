package store

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"hash/crc32"
	"math"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/store/internal/litedb"
)

// Classes of the parts of a session, for their checksums.
const (
	classSessionJob = "job of session"
	classSessionRun = "run of session"
)

// stillOpen stands for the end of a session that has none. It takes as many bytes as a
// time, so that the end is written in place.
const stillOpen = math.MaxInt64

// sessionRow is a row of table sessions.
type sessionRow struct {
	number          uint64
	id, unit, whole string
	ended           int64
	doc, jobs       []byte
}

// head is the checksum of all but jobs, so that a list can do without that.
func (r *sessionRow) head() uint32 {
	b := binary.LittleEndian.AppendUint64(nil, r.number)
	b = binary.LittleEndian.AppendUint64(b, uint64(r.ended))
	for _, s := range []string{r.id, r.unit, r.whole} {
		b = append(append(b, s...), 0)
	}
	return crc32.Checksum(append(b, r.doc...), castagnoli)
}

// Columns of a session, in the order that readSession expects.
const (
	sessionHead  = "s.number, s.id, s.unit, s.whole, s.ended, s.doc, s.sum"
	wholeSession = sessionHead + ", s.jobs"
)

// readSession verifies a row of sessionHead or wholeSession, perhaps with more behind it.
func readSession(path string, c litedb.Row, whole bool) (r sessionRow, err error) {
	r = sessionRow{number: uint64(c.Int(0)), id: c.Text(1), unit: c.Text(2), whole: c.Text(3), ended: c.Int(4), doc: c.Bytes(5)}
	same := sameHead(c.Int(6), twoSums(r.head(), nil))
	if whole {
		r.jobs = c.Bytes(7)
		same = c.Int(6) == twoSums(r.head(), r.jobs)
	}
	if !same {
		return r, litedb.Corrupt(path, "session %q in %s fails its checksum", r.id, path)
	}
	return r, nil
}

// start decodes how the session began, with its unit if that was read.
func (r *sessionRow) start(path string) (s futago.JobSession, err error) {
	if err = json.Unmarshal(r.doc, &s); err == nil && r.jobs != nil {
		err = json.Unmarshal(r.jobs, &s.Unit)
	}
	if err != nil {
		return s, litedb.Corrupt(path, "session %q in %s cannot be decoded", r.id, path).Wrap(err)
	}
	return s, nil
}

func rowOfSession(number uint64, s futago.JobSession) (r sessionRow, err error) {
	r = sessionRow{number: number, id: s.ID, unit: string(s.Unit.ID), whole: string(s.Job), ended: stillOpen}
	if r.whole == "" {
		r.whole = r.unit
	}
	if r.jobs, err = json.Marshal(s.Unit); err != nil {
		return r, err
	}
	s.Unit = futago.JobUnit{}
	r.doc, err = json.Marshal(s)
	return r, err
}

// The parts of sessions as rows for parseDoc.
const (
	jobColumns = "j.session || ' ' || j.job, j.doc, j.sum"
	runParts   = "SELECT r.session || ' ' || r.job || ' ' || r.node, r.doc, r.sum FROM session_runs r "
)

func listParts[T any](ctx context.Context, c *litedb.Conn, class, sql string, args ...any) (list []T, err error) {
	err = c.Query(ctx, func(r litedb.Row) error {
		v, err := parseDoc[T](c.Path(), class, r)
		list = append(list, v)
		return err
	}, sql, args...)
	return list, err
}

// digestSessions reads all sessions and their parts.
func digestSessions(ctx context.Context, c *litedb.Conn, d *digester) error {
	d.section("sessions")
	return c.Query(ctx, func(row litedb.Row) error {
		r, err := readSession(c.Path(), row, true)
		if err != nil {
			return err
		}
		d.num(r.number, uint64(r.ended))
		for _, s := range []string{r.id, r.unit, r.whole} {
			d.bytes([]byte(s))
		}
		d.bytes(r.doc)
		d.bytes(r.jobs)
		return nil
	}, "SELECT "+wholeSession+" FROM sessions s ORDER BY s.number")
}
