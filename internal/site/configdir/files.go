package configdir

import (
	"context"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/resource/warning"
)

// readFiles returns the contents of a directory's configuration files by name, or of one such
// file. It warns of every other file that looks like configuration.
func readFiles(ctx context.Context, path string) (map[string][]byte, error) {
	known := []string{repositoryFile, missingFile}
	for _, s := range sections() {
		known = append(known, s.file())
	}
	dir, names, err := listFiles(path)
	if err != nil {
		return nil, futago.Errorf(futago.CodeInvalid, "the directory cannot be read").Wrap(err)
	}
	files := map[string][]byte{}
	for _, name := range names {
		extension := strings.ToLower(filepath.Ext(name))
		isYAML := extension == ".yaml" || extension == ".yml"
		switch {
		case slices.Contains(known, name):
			if files[name], err = os.ReadFile(filepath.Join(dir, name)); err != nil {
				return nil, err
			}
		case isYAML && filepath.Dir(name) == ".":
			return nil, futago.Errorf(futago.CodeInvalid, "%s is not a known file name", name).WithAction("use %s", strings.Join(known, ", "))
		case isYAML || extension == ".json" || extension == ".csv":
			warning.Add(ctx, name+" is not applied: apply reads only the YAML files at the top of the directory")
		}
	}
	if len(files) == 0 {
		return nil, futago.Errorf(futago.CodeInvalid, "%s has no configuration files", path).WithAction("create them with futago export")
	}
	return files, nil
}

// listFiles names the files in and below a directory, or a single file, relative to dir.
// It leaves out hidden ones, such as those of version control.
func listFiles(path string) (dir string, names []string, _ error) {
	info, err := os.Stat(path)
	if err != nil {
		return "", nil, err
	}
	if !info.IsDir() {
		return filepath.Dir(path), []string{filepath.Base(path)}, nil
	}
	err = fs.WalkDir(os.DirFS(path), ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case name == ".":
			return err
		case entry.IsDir() && strings.HasPrefix(entry.Name(), "."):
			return fs.SkipDir
		case !entry.IsDir() && !strings.HasPrefix(entry.Name(), "."):
			names = append(names, filepath.FromSlash(name))
		}
		return nil // nothing in an unreadable subfolder would be applied
	})
	return path, names, err
}
