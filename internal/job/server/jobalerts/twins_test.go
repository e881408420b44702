package jobalerts_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/futago/futago/internal/job/server/ledger"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
)

// setTwin adds a trigger whose pattern differs, but matches the same files.
func (b *inbox) setTwin(name, start, settled string) {
	setTrigger(b.Sim, fmt.Sprintf("{name: %s, start: {%s}, file: {on: n1, path: '%s/*.cs?', settled: %s}}", name, start, b.dir, settled))
	b.poll()
}

func TestSimTwoTriggersLoadAFileOnce(t *testing.T) {
	runInbox(t, "", "", func(b *inbox) {
		b.setTwin("twin", "unit: u", "3s")
		path := filepath.Join(b.dir, "a.csv")
		b.deliver("a.csv")
		b.Must(os.Chmod(path, 0o400)) // between the two reports
		b.Transfer()
		time.Sleep(2 * settling)
		b.play()
		b.has("a", "")

		b.cutOff.Store(true)
		for range 2 {
			b.deliver("b.csv")
			time.Sleep(2 * settling)
		}
		b.cutOff.Store(false)
		time.Sleep(settling)
		b.play()
		b.has("a b", "b missed")

		b.setTrigger("in", "u", "disabled: true") // it finds the file first
		b.deliver("c.csv")
		time.Sleep(2 * settling)
		b.play()
		b.setTrigger("in", "u", "")
		b.has("a b c", "b missed")
		wantNotices(b.Sim, b.ops, "job-file-changed", "")
	})
}

// A trigger that continues a removed one finds a file that was loaded under the unit's former name.
func TestSimRenamedUnitLoadsAFileOnce(t *testing.T) {
	runInbox(t, "", "", func(b *inbox) {
		b.setTwin("twin", "unit: u", "1s")
		b.removeTrigger("twin")
		b.deliver("a.csv")
		b.play()
		setUnit(b.Sim, "{id: renamed, jobs: [{id: load"+onN1+"]}")
		b.setTrigger("in", "renamed", "")
		b.setTwin("successor", "unit: renamed", "1s")
		b.deliver("b.csv")
		b.has("a b", "")
	})
}

func TestSimEachPurposeGetsTheFile(t *testing.T) {
	runInbox(t, "variables: [{name: DB, ask: Database, value: main}], ", "", func(b *inbox) {
		setUnit(b.Sim, "{id: archive, jobs: [{id: copy"+onN1+"]}")
		other := fmt.Sprintf(`{"name":"other","start":{"unit":"archive"},"file":{"on":"n1","path":"%s/*.csv","settled":"1s"}}`, b.dir)
		wantText(b.Sim, change(b.Sim, kinds.Triggers, resource.Change{Set: []json.RawMessage{[]byte(other)}}), "trigger in also watches")
		b.setTwin("twin", "unit: u, variables: {DB: test}", "1s")
		b.deliver("a.csv")
		b.has("a a a", "")
		wantNotices(b.Sim, b.ops, "job-file-changed", "")
	})
}

func TestSimOnlyOwedWorkKeepsAnOldHistory(t *testing.T) {
	runInbox(t, "", "", func(b *inbox) {
		b.deliver("a.csv")
		b.play()
		b.deliver("b.csv")
		b.play("load n1")
		b.stop()
		b.Outage(31 * 24 * time.Hour)
		b.Await("the expiry", func() error {
			left, err := ledger.Histories.Scan(b.Context(), b.Records(), record.Range{})
			b.Must(err)
			if len(left) != 1 || left[0].Arrivals[0].Work != listed(b.Sim, "u")[0].ID {
				return fmt.Errorf("got %+v", left)
			}
			return nil
		})
	})
}
