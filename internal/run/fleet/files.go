// Package fleet installs and upgrades many agents: the files that managers serve, the commands
// that fetch them, enrolment tokens, and the waves of an upgrade.
package fleet

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"

	"github.com/futago/futago/internal/futago"
)

// Paths of the API. Those below InstallPath need no authentication.
const (
	InstallPath = "/agent/v1/install"
	SetupPath   = "/api/v1/agent-setup"
	TokensPath  = "/api/v1/agent-tokens" //nolint:gosec // a path
)

// AgentSetup is what hosts can install and enrol with.
type AgentSetup struct {
	Packages []AgentPackage   `json:"packages"`
	Tokens   []EnrolmentToken `json:"tokens" doc:"Those that have not expired, without their secrets."`
}

// AgentPackage is a file that a manager serves.
type AgentPackage struct {
	Name   string `json:"name"`
	Size   int64  `json:"size"`
	SHA256 string `json:"sha256"`
	Source string `json:"source" doc:"Its path on the manager's host."`
}

// ProgramName is what the agent of a platform is served as.
func ProgramName(platform futago.Platform, arch string) string {
	if platform == futago.PlatformWindows {
		return "futago-windows-" + arch + ".exe"
	}
	return "futago-" + string(platform) + "-" + arch
}

// ownProgram contains an agent, so it is served for the manager's platform if nothing smaller is there.
const ownProgram = "/proc/self/exe"

func ownName() string { return ProgramName(futago.PlatformLinux, runtime.GOARCH) }

// Files are the directories that a manager serves. The first that has a name wins.
type Files []string

// FilesOf returns the site's own directory, and the one that is installed with the program.
func FilesOf(dataDir string) Files {
	files := Files{filepath.Join(dataDir, "agents")}
	if self, err := os.Executable(); err == nil {
		files = append(files, filepath.Join(self, "../../share/futago/agents"))
	}
	return files
}

func served(name string) bool {
	return strings.HasPrefix(name, "futago") && !strings.ContainsAny(name, "/\\\x00")
}

// Open opens a served file.
func (dirs Files) Open(name string) (*os.File, error) {
	for i := 0; i < len(dirs) && served(name) && len(name) < 200; i++ {
		path := filepath.Join(dirs[i], name)
		if info, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) || err == nil && !info.Mode().IsRegular() || err != nil && i > 0 {
			continue
		}
		f, err := os.Open(path)
		if err != nil {
			return nil, futago.Errorf(futago.CodeInvalid, "the manager cannot read %s", name).WithAction("make it and its directory readable for the manager's user")
		}
		return f, nil
	}
	if name == ownName() {
		return os.Open(ownProgram)
	}
	return nil, notServed(name)
}

func notServed(name string) error {
	return futago.Errorf(futago.CodeNotFound, "the manager does not serve %.80s", name).WithAction("build it with make agent, and copy it to DATA_DIR/agents on both managers")
}

// List describes all served files.
func (dirs Files) List() (list []AgentPackage, _ error) {
	names := []string{ownName()}
	for _, dir := range dirs {
		entries, _ := os.ReadDir(dir) // describe reports an unreadable one
		for _, e := range entries {
			names = append(names, e.Name())
		}
	}
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		if p, err := dirs.describe(name); err == nil {
			list = append(list, p)
		} else if futago.CodeOf(err) != futago.CodeNotFound {
			return nil, err
		}
	}
	return list, nil
}

// hashing keeps a wave of hosts from occupying every core.
var hashing sync.Mutex

// ownPackage describes the running program, which cannot change. hashing guards it.
var ownPackage AgentPackage

func (dirs Files) describe(name string) (AgentPackage, error) {
	f, err := dirs.Open(name)
	if err != nil {
		return AgentPackage{}, err
	}
	defer f.Close()
	hashing.Lock()
	defer hashing.Unlock()
	if f.Name() == ownProgram && ownPackage.Name == name {
		return ownPackage, nil
	}
	sum, source := sha256.New(), f.Name()
	if source == ownProgram {
		source, _ = os.Executable() // only shown
	}
	size, err := io.Copy(sum, f)
	p := AgentPackage{name, size, hex.EncodeToString(sum.Sum(nil)), source}
	if err == nil && f.Name() == ownProgram {
		ownPackage = p
	}
	return p, err
}
