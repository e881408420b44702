package member

import (
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
)

// asideName is the folder in a data directory that keeps members which were set aside.
const asideName = "aside"

// SetAside makes dir a directory without a member. Nothing is deleted: all that was the
// member's moves into a folder of dir, whose path is returned. What is in keep stays,
// for it is the host's. It can be repeated after it broke off. Errors: CodeConflict
// while a process uses the directory.
func SetAside(dir string, now time.Time, keep ...string) (folder string, err error) {
	lock, err := lockDir(dir)
	if err != nil {
		return "", err
	}
	defer lock.Close()
	entries, err := os.ReadDir(dir)
	if err != nil {
		return "", err
	}
	folder = filepath.Join(dir, asideName, now.UTC().Format("20060102T150405Z"))
	if err := os.MkdirAll(folder, 0o700); err != nil {
		return "", futago.Errorf(futago.CodeInvalid, "the folder %s cannot be created", folder).WithAction("run this as root").Wrap(err)
	}
	names := []string{"pki", "node.json"} // a member without its log must not start
	for _, e := range entries {
		if !slices.Contains(names, e.Name()) {
			names = append(names, e.Name())
		}
	}
	keep = append(keep, "LOCK", asideName, pendingFile, "lost+found")
	for _, name := range names {
		if slices.Contains(keep, name) {
			continue
		}
		if err := os.Rename(filepath.Join(dir, name), filepath.Join(folder, name)); err != nil && !os.IsNotExist(err) {
			return folder, err
		}
	}
	return folder, nil
}

// Salvage returns what a data directory, and what was set aside in it, tell of the
// member that this host was. Without a readable node.json the node has nothing but the
// cluster's id and the member, from the certificate. Errors are those of the keys; the
// node is then what some node.json says, and nothing proves it.
func Salvage(dir string) (n Node, k *Keys, err error) {
	// The names are times: the newest comes first.
	older, err := filepath.Glob(filepath.Join(dir, asideName, "*"))
	if err != nil {
		return n, nil, err
	}
	slices.Reverse(older)
	places := append([]string{dir}, older...)
	k, err = firstKeys(places)
	for _, p := range places {
		said, nerr := readNode(nodePath(p))
		if nerr != nil || k != nil && k.check(said) != nil {
			continue
		}
		if k != nil {
			k.supersede(said.Members)
		}
		return said, k, err
	}
	if k == nil {
		return n, nil, err
	}
	for _, u := range k.leaf.URIs {
		if id, err := identityOf(u.Host, k.leaf); err == nil {
			return Node{ClusterID: u.Host, Member: id.member}, k, nil
		}
	}
	return n, nil, futago.Errorf(futago.CodeCorrupt, "the certificate in %s names no member", dir)
}

// firstKeys loads the keys in the first of the places that has good ones. The error is
// that of the first place.
func firstKeys(places []string) (*Keys, error) {
	var first error
	for _, p := range places {
		k, err := loadKeys(p)
		if err == nil {
			return k, nil
		}
		if first == nil {
			first = err
		}
	}
	return nil, first
}
