package manager

import (
	"context"
	"encoding/json"
	"io"
	"log/slog"
	"net/http"
	"net/url"
	"sync"
	"time"

	"github.com/futago/futago/internal/failover/host/report"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/processlog"
	"github.com/futago/futago/internal/recovery/server/takeover"
)

// What members ask each other for, beside Raft.
const (
	peerDiary = "/peer/v1/diary"
	peerDiag  = "/peer/v1/diag"
)

// fetchTimeout bounds what another member's host has to say about itself.
const fetchTimeout = 10 * time.Second

// openDiary keeps what this process logs from now on. A member that cannot keep
// a diary works without.
func (m *Manager) openDiary() {
	d, err := processlog.Open(m.dir.Path(), "manager", processlog.DefaultLimit)
	if err != nil {
		m.log.Warn("cannot open the process log", "err", err)
		return
	}
	m.diary = d
	m.onClose("diary", d.Close)
	m.log = slog.New(d.Handler(m.log.Handler()))
}

// CatchCrash makes a crash of this process stand in the diary of the next one:
// for a process that is a manager and nothing else.
func (m *Manager) CatchCrash() error {
	if m.diary == nil {
		return nil
	}
	return m.diary.CatchCrash()
}

// sinceQuery writes a time for another member, and sinceOf reads it.
func sinceQuery(t time.Time) string {
	return "?since=" + url.QueryEscape(t.UTC().Format(time.RFC3339Nano))
}

func sinceOf(r *http.Request) time.Time {
	t, _ := time.Parse(time.RFC3339Nano, r.URL.Query().Get("since")) // else everything
	return t
}

// handlePeers answers the other members.
func (m *Manager) handlePeers() {
	m.link.Handle("GET "+peerDiary, func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(m.ownDiary(sinceOf(r))) // the asker sees a broken answer
	})
	m.link.Handle("GET "+peerDiag, func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/gzip")
		_ = m.writeOwnDiag(w, sinceOf(r))
	})
	m.link.Handle("POST "+peerAddresses, m.serveAddresses)
	m.link.Handle("POST "+peerKeys, m.serveKeys)
	m.link.Handle("POST "+peerJoinToken, m.answerJoinToken)
	m.link.Handle("POST "+takeover.Path, takeover.Handler(m.taskEnv, m.leads))
	m.handleGuests()
	m.link.Handle("POST "+report.Path, m.answerGroupHost)
}

// ownDiary is this host's part.
func (m *Manager) ownDiary(since time.Time) processlog.Part {
	p := processlog.Part{Member: m.node.Member}
	records, err := processlog.Read(m.dir.Path(), since)
	if err != nil {
		p.Problem = err.Error()
	}
	p.Records = records
	return p
}

// Diary asks the other members for their parts at the same time.
func (s clusterService) Diary(ctx context.Context, since time.Time) (processlog.Report, error) {
	m := s.m
	r := processlog.Report{ReportedBy: m.node.Member, Since: since.UTC(), Now: m.now().UTC()}
	ses, _ := m.session() // none: the link asks
	clocks := m.askAll(ctx, ses)
	ids := m.ids()
	r.Parts = make([]processlog.Part, len(ids))
	var wg sync.WaitGroup
	for i, id := range ids {
		if id == m.node.Member {
			r.Parts[i] = m.ownDiary(since)
			continue
		}
		wg.Go(func() {
			offset := clocks[id].offset
			p, err := m.peerDiary(ctx, id, since.Add(offset))
			if err != nil {
				p = processlog.Part{Member: id, Problem: problem(err)}
			}
			p.ClockOffset = futago.Duration(offset.Round(100 * time.Microsecond))
			r.Parts[i] = p
		})
	}
	wg.Wait()
	return r, nil
}

func (m *Manager) peerDiary(ctx context.Context, id futago.MemberID, since time.Time) (p processlog.Part, err error) {
	ctx, cancel := context.WithTimeout(ctx, fetchTimeout)
	defer cancel()
	body, err := m.link.Fetch(ctx, id, peerDiary+sinceQuery(since))
	if err != nil {
		return p, err
	}
	defer body.Close()
	d := json.NewDecoder(io.LimitReader(body, 64<<20))
	d.UseNumber()
	err = d.Decode(&p)
	return p, err
}
