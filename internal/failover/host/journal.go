package host

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"sync"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/agent/process"
	"github.com/futago/futago/internal/failover/grant"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/atomicfile"
	"github.com/futago/futago/internal/host/controllerlink"
)

// Files in the directory of the journal.
const (
	lockName    = "lock"
	guardName   = "guard"
	groupsName  = "groups.json"
	tenureName  = "tenure.json"
	journalPerm = 0o600
)

// entry is a group of which something may run here.
type entry struct {
	Order futago.GroupOrder `json:"order"`
	// Within is how long it may take to stop.
	Within futago.Duration `json:"within"`
	// Resources are those that may run. A phase other than running means that nobody knows
	// how far it has come.
	Resources []futago.ResourceOnHost `json:"resources"`
	Restarts  map[string]int          `json:"restarts,omitempty"`
	// Leased: none of those resources is a reason for a reset.
	Leased bool `json:"leased,omitempty"`
	// Starting means that its monitors have not passed yet.
	Starting bool            `json:"starting,omitempty"`
	Host     futago.MemberID `json:"host,omitempty"`

	lease grant.Lease // from the second file
}

// contents are those of the journal's first file.
type contents struct {
	Boot   process.ID             `json:"boot"`
	Until  controllerlink.Instant `json:"until"`
	Groups []entry                `json:"groups"`
}

// tenureNote is the second file, which is written with each answer of the leader.
type tenureNote struct {
	Boot  process.ID             `json:"boot"`
	Until controllerlink.Instant `json:"until"`
	// Stopping is when the process was last seen to act on the end of the tenure.
	Stopping controllerlink.Instant `json:"stopping,omitempty"`
	// Leases are those of the groups. One that is missing lasts until Until.
	Leases map[string]grant.Lease `json:"leases,omitempty"`
}

// journal is what a later process has to know. The times are those since the host's start.
type journal struct {
	dir string
	mu  sync.Mutex // held while a file is written, so that the newest stays
}

// boot names this start of the host, or of the container: its first process.
func boot() (process.ID, error) { return process.Find(1) }

// read returns the groups of which something may run, and the end of the tenure. After
// another start of the host there are none.
func (j *journal) read() (all []entry, until controllerlink.Instant, err error) {
	now, err := boot()
	if err != nil {
		return nil, 0, err
	}
	var c contents
	if err := load(filepath.Join(j.dir, groupsName), &c); err != nil || c.Boot != now {
		return nil, 0, err
	}
	t, err := j.tenure()
	if err != nil {
		return nil, 0, err
	}
	until = max(c.Until, t.Until)
	for i := range c.Groups {
		e := &c.Groups[i]
		e.lease = cmp.Or(t.Leases[e.Order.Group.Name], grant.Lease{Grant: e.Order.Grant, Until: until, Within: e.Within.D()})
	}
	return c.Groups, until, nil
}

// tenure returns the note of this start of the host, the zero one when there is none.
func (j *journal) tenure() (t tenureNote, err error) {
	now, err := boot()
	if err == nil {
		err = load(filepath.Join(j.dir, tenureName), &t)
	}
	if err != nil || t.Boot != now {
		return tenureNote{}, err
	}
	return t, nil
}

// load reads a file; one that is not there leaves v as it is.
func load(path string, v any) error {
	b, err := atomicfile.ReadSummed(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	return json.Unmarshal(b, v)
}

func (j *journal) write(name string, make func() any) error {
	j.mu.Lock()
	defer j.mu.Unlock()
	b, err := json.Marshal(make())
	if err != nil {
		return err
	}
	path := filepath.Join(j.dir, name)
	err = atomicfile.WriteSummed(path, b, journalPerm)
	if errors.Is(err, unix.ENOSPC) && overwrite(path, atomicfile.Summed(b)) == nil {
		return nil
	}
	return err
}

// page is the room that a small file has, whatever it holds.
const page = 4096

// overwrite writes a small file anew where it is, for a file system without room for a second
// one. The kernel writes a page as a whole, though a reader may see a part of it.
func overwrite(path string, b []byte) error {
	f, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	defer f.Close()
	info, err := f.Stat()
	if err == nil && max(int64(len(b)), info.Size()) > page {
		err = unix.ENOSPC
	}
	if err == nil {
		_, err = f.WriteAt(append(b, bytes.Repeat([]byte{' '}, page-len(b))...), 0)
	}
	return err
}

// save writes what may run, and wakes the lease timer, which sleeps while nothing may.
// It must succeed before anything is started.
func (h *Host) save() error {
	wake(h.renewed)
	id, err := boot()
	if err != nil {
		return err
	}
	err = h.journal.write(groupsName, func() any {
		c := contents{Boot: id, Groups: []entry{}}
		for _, g := range h.all() {
			if e, live := g.entry(); live {
				c.Groups = append(c.Groups, e)
			}
		}
		h.mu.Lock()
		defer h.mu.Unlock()
		c.Until = h.tenure.Until()
		return c
	})
	return errors.Join(err, h.writeStatus())
}

// note writes the end of the tenure. stopping tells that this process acts on it.
func (h *Host) note(stopping bool) {
	id, err := boot()
	if err == nil {
		err = h.journal.write(tenureName, func() any {
			h.mu.Lock()
			defer h.mu.Unlock()
			t := tenureNote{Boot: id, Until: h.tenure.Until(), Leases: maps.Clone(h.leases)}
			if stopping {
				t.Stopping = h.now()
			}
			return t
		})
	}
	if err != nil {
		h.again.error("cannot record the expiry of this host's group lease", "err", err)
	}
}

// take locks a file in a directory for this process, and writes its number there.
func take(dir, name string) (*os.File, error) {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, futago.Errorf(futago.CodeInvalid, "the directory of the groups' journal").Wrap(err).WithAction("run this as root, or change groups.run_dir")
	}
	f, err := os.OpenFile(filepath.Join(dir, name), os.O_CREATE|os.O_RDWR, journalPerm)
	if err != nil {
		return nil, err
	}
	if err := unix.FcntlFlock(f.Fd(), unix.F_OFD_SETLK, &unix.Flock_t{Type: unix.F_WRLCK}); err != nil {
		return nil, errors.Join(futago.Errorf(futago.CodeConflict, "another process runs the groups of this host").Wrap(err).
			WithAction("see systemctl status futago-groups"), f.Close())
	}
	b, err := json.Marshal(process.Self())
	if err == nil { // always as long, so that a full file system has room for it
		_, err = f.WriteAt(fmt.Appendf(nil, "%-128s", b), 0)
	}
	if err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return f, nil
}

// locked reports whether a process has taken a file. To ask disturbs nobody who takes it.
func locked(dir, name string) bool {
	f, err := os.Open(filepath.Join(dir, name))
	if err != nil {
		return false
	}
	defer f.Close()
	l := unix.Flock_t{Type: unix.F_RDLCK}
	return unix.FcntlFlock(f.Fd(), unix.F_OFD_GETLK, &l) == nil && l.Type != unix.F_UNLCK
}

// holder returns the process that has locked a file last.
func holder(dir, name string) (id process.ID, err error) {
	b, err := os.ReadFile(filepath.Join(dir, name))
	if err == nil {
		err = json.Unmarshal(b, &id)
	}
	return id, err
}
