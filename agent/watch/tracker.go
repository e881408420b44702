// Package watch finds files that have come or changed on an agent's host, once nobody
// writes to them any more, and tells the managers of each until they have it.
package watch

import (
	"errors"
	"io/fs"
	"maps"
	"os"
	"time"

	"github.com/futago/futago/agent/glob"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/run/consumed"
	"github.com/futago/futago/internal/text/bytetext"
)

// Stamp tells one state of a file from another.
type Stamp struct {
	Size    int64 `json:"size"`
	ModTime int64 `json:"mod_time"` // nanoseconds since 1970
}

// directoryOf returns the directory of the files that fit a path, zero when there is none.
func directoryOf(file string) (d Directory) {
	if info, err := os.Stat(glob.New(file).Dir); err == nil {
		d = identify(info)
	}
	return d
}

// maxFiles bounds how many files may fit one path.
const maxFiles = 10_000

// stamps returns the files that fit a path.
func stamps(file string) (map[string]Stamp, error) {
	p := glob.New(file)
	files, err := p.Files()
	if err != nil {
		return nil, err
	}
	if len(files) > maxFiles {
		return nil, futago.Errorf(futago.CodeInvalid, "more than %d files match %s", maxFiles, file).WithAction("move processed files elsewhere")
	}
	all := make(map[string]Stamp, len(files))
	for name, info := range files {
		all[bytetext.Encode(p.Dir+name)] = Stamp{info.Size(), info.ModTime().UnixNano()}
	}
	return all, nil
}

// Tracker follows the files that fit a path. It is for one goroutine at a time.
type Tracker struct {
	Path string
	// Changed has a file count again each time it has changed, not only when it comes.
	Changed bool
	// Settled is for how long a file must have stayed the same.
	Settled time.Duration
	Seen

	restless map[string]restless
	// handled, if set, reports whether a file that would count needs no report. mounted says that
	// its directory has just appeared.
	handled func(path string, f consumed.File, mounted bool) bool
}

// Seen is what looks have found. Who keeps it finds what happens in between, too.
type Seen struct {
	// Known are the files that count no more as they are: nil before the first look.
	Known map[string]Stamp `json:"known"`
	// Directory is where they are. Away were known in the one that was in its place before, on
	// another file system: a share that is unmounted comes back with its files.
	Directory Directory        `json:"directory,omitzero"`
	Away      map[string]Stamp `json:"away,omitempty"`
	// Identities distinguish a file from an earlier one with the same name.
	Identities map[string]string `json:"identities,omitempty"`
}

func (s Seen) clone() Seen {
	s.Known = maps.Clone(s.Known) // nobody changes Away
	s.Identities = maps.Clone(s.Identities)
	return s
}

// Directory tells one directory from another, as far as the system does.
type Directory struct {
	Device uint64 `json:"device"`
	Inode  uint64 `json:"inode"`
}

// mounted reports whether o is there instead because something was mounted or unmounted. After that, or a start
// of the host, the same directory may be on a device with another number.
func (d Directory) mounted(o Directory) bool { return d.Device != o.Device && d.Inode != o.Inode }

// restless is a file that may be written to.
type restless struct {
	stamp Stamp
	since time.Time
	// open says that it has settled, but a process still has it open for writing.
	open bool
}

// Look returns the files that have come or changed, and reports whether Known is another
// one now. After an error nothing has changed. A directory that is gone has kept its files.
func (t *Tracker) Look(now time.Time) (found map[string]Stamp, news bool, err error) {
	at := directoryOf(t.Path)
	files, err := stamps(t.Path)
	if at != directoryOf(t.Path) {
		return nil, false, nil // it was mounted just now: the next look sees one of the two
	}
	if t.Known == nil && (err == nil || errors.Is(err, fs.ErrNotExist)) {
		if t.Known, t.Directory = files, at; files == nil {
			t.Known = map[string]Stamp{}
		}
		t.forgetReplaced(files)
		return nil, true, nil
	}
	if err != nil {
		return nil, false, err
	}
	mounted := t.Directory.mounted(at)
	if news = at != t.Directory; mounted {
		before := t.Known
		t.Known = maps.Clone(before)
		maps.Copy(t.Known, t.Away)
		t.Away, t.Identities = before, nil
	}
	t.Directory = at
	news = t.forgetReplaced(files) || news
	for path := range t.Known {
		if _, there := files[path]; !there {
			delete(t.Known, path)
			news = true
		}
	}
	before := t.restless
	t.restless = map[string]restless{}
	for path, stamp := range files {
		if known, there := t.Known[path]; there && (known == stamp || !t.Changed) {
			news = news || known != stamp
			t.Known[path] = stamp
			continue
		}
		if t.handled != nil && t.handled(path, stamp.with(t.Identities[path]), mounted) {
			t.Known[path], news = stamp, true
			continue
		}
		r := restless{stamp: stamp, since: now}
		if was, ok := before[path]; ok && was.stamp == stamp {
			r.since = was.since
		}
		settled := now.Sub(r.since) >= t.Settled
		r.open = settled && !t.Changed && hasWriter(bytetext.Decode(path))
		if !settled || r.open {
			t.restless[path] = r
			continue
		}
		if found == nil {
			found = map[string]Stamp{}
		}
		found[path], t.Known[path], news = stamp, stamp, true
	}
	return found, news, nil
}
