package task

import "io/fs"

// sourceMode is the default mode of a file's copy. Windows reports every writable file as
// 0666, which would let any user of a Unix host change the copy.
func sourceMode(m fs.FileMode, goos string) uint32 {
	if goos == "windows" {
		m &^= 0o022
	}
	return uint32(m.Perm())
}
