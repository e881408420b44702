package hostchecks

import (
	"io/fs"
	"path"
	"strconv"
	"strings"
)

func (m mount) isExt() bool { return strings.HasPrefix(m.kind, "ext") }

// hasErrors reports whether ext4 has recorded an error on a mount since the host's start. It keeps
// that record until fsck, and with errors=continue nothing else shows it.
func (m mount) hasErrors(root fs.FS) bool {
	device, err := fs.ReadLink(root, "sys/dev/block/"+m.device)
	if !m.isExt() || err != nil {
		return false
	}
	last, _ := strconv.ParseInt(attribute(root, "sys/fs/ext4/"+path.Base(device)+"/last_error_time"), 10, 64) // 0 without an error
	if last == 0 {
		return false
	}
	_, rest, _ := strings.Cut(attribute(root, "proc/stat"), "\nbtime ")
	line, _, _ := strings.Cut(rest, "\n")
	booted, _ := strconv.ParseInt(line, 10, 64) // without it, every error counts
	return last >= booted
}

// isReadOnlyOnPurpose reports whether someone has remounted a file system, as a backup script does.
// It knows that of XFS, which no error makes read-only, and of ext4, which records its errors.
func (m mount) isReadOnlyOnPurpose(root fs.FS) bool {
	return m.readOnly() && (m.kind == "xfs" || m.isExt() && !m.hasErrors(root))
}
