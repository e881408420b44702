// Package tzdata lets operators replace the built-in time zone rules with a newer release
// of the IANA database, on both managers at the same log entry.
package tzdata

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"regexp"
	"strings"
	"sync/atomic"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
)

const (
	// BuiltIn is the release in internal/resource/tzdata/zone.
	BuiltIn = "2026f"
	// Name is the name of the only Release object.
	Name = "iana"

	maxZoneBytes = 64 << 10
)

// Release is a release of the IANA database.
type Release struct {
	Name    string `json:"name" enum:"iana"`
	Version string `json:"version" pattern:"^[0-9]{4}[a-z]+$"`
	Zones   []byte `json:"zones" doc:"A zip archive of TZif files."`
}

// Releases declares the kind.
var Releases = resource.Declare(resource.Declaration[Release]{
	Name: "tzdata-release", Plural: "tzdata-releases", Class: "tzdata", Write: futago.RoleOperator, Limit: 1,
	Doc: "Time zone rules that replace the built-in ones while they are newer. futago tzdata load creates this.",
	Validate: func(r *Release) error {
		if r.Version < BuiltIn {
			return fmt.Errorf("version: %s is older than the built-in %s", r.Version, BuiltIn)
		}
		archive, err := zip.NewReader(bytes.NewReader(r.Zones), int64(len(r.Zones)))
		if err != nil {
			return fmt.Errorf("zones: %w", err)
		}
		for _, f := range archive.File {
			if f.UncompressedSize64 > maxZoneBytes || read(archive, f.Name) == nil {
				return fmt.Errorf("zones: %q is not a valid time zone file", f.Name)
			}
		}
		return nil
	},
})

var loaded atomic.Pointer[zip.Reader]

// Use makes a stored Release, or none, the one that this process uses.
func Use(stored json.RawMessage) {
	var r Release
	var archive *zip.Reader
	if json.Unmarshal(stored, &r) == nil && r.Version > BuiltIn {
		archive, _ = zip.NewReader(bytes.NewReader(r.Zones), int64(len(r.Zones))) // it was validated
	}
	loaded.Store(archive)
}

// Loaded returns a zone of the release in use, or nil.
func Loaded(name string) *time.Location {
	if archive := loaded.Load(); archive != nil {
		return read(archive, name)
	}
	return nil
}

func read(files fs.FS, name string) *time.Location {
	data, _ := fs.ReadFile(files, name)
	zone, _ := time.LoadLocationFromTZData(name, data)
	return zone
}

var (
	versionLine = regexp.MustCompile(`^# version (\d{4}[a-z]+)`)
	zoneLine    = regexp.MustCompile(`(?m)^(?:Z|L \S+) (\S+)`)
)

// Pack reads a directory like /usr/share/zoneinfo.
func Pack(dir fs.FS) (Release, error) {
	index, err := fs.ReadFile(dir, "tzdata.zi")
	version := versionLine.FindSubmatch(index)
	if version == nil {
		return Release{}, futago.Errorf(futago.CodeInvalid, "the directory has no tzdata.zi that names its version").Wrap(err)
	}
	var b bytes.Buffer
	archive := zip.NewWriter(&b)
	for _, m := range zoneLine.FindAllStringSubmatch(string(index), -1) {
		data, err := fs.ReadFile(dir, m[1])
		if errors.Is(err, fs.ErrNotExist) && strings.HasPrefix(m[0], "L") { // old names may be in another package
			data, err = fs.ReadFile(dir, strings.Fields(m[0])[1])
		}
		if errors.Is(err, fs.ErrNotExist) {
			continue
		} else if err != nil {
			return Release{}, err
		}
		w, _ := archive.Create(m[1]) // writing to memory does not fail
		_, _ = w.Write(data)
	}
	err = errors.Join(archive.SetComment(string(version[1])), archive.Close())
	return Release{Name, string(version[1]), b.Bytes()}, err
}

// Disagreement returns the first day within a year on which two zones differ, or zero.
func Disagreement(a, b *time.Location, from time.Time) time.Time {
	for day := range 366 {
		t := from.AddDate(0, 0, day)
		_, x := t.In(a).Zone()
		if _, y := t.In(b).Zone(); x != y {
			return t
		}
	}
	return time.Time{}
}
