package logtail

import "io/fs"

// inode is unknown on Windows, where only name and content identify a file.
func inode(fs.FileInfo) uint64 { return 0 }
