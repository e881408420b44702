package watch

import (
	"fmt"
	"syscall"
)

// fileIdentity is described at replaced. It opens the file without access, which blocks no writer.
func fileIdentity(path string) string {
	name, err := syscall.UTF16PtrFromString(path)
	if err != nil {
		return ""
	}
	const share = syscall.FILE_SHARE_READ | syscall.FILE_SHARE_WRITE | syscall.FILE_SHARE_DELETE
	h, err := syscall.CreateFile(name, 0, share, nil, syscall.OPEN_EXISTING, 0, 0)
	if err != nil {
		return ""
	}
	defer func() { _ = syscall.CloseHandle(h) }()
	var info syscall.ByHandleFileInformation
	if syscall.GetFileInformationByHandle(h, &info) != nil {
		return ""
	}
	return fmt.Sprintf("%d-%d %d", info.FileIndexHigh, info.FileIndexLow, info.LastWriteTime.Nanoseconds())
}
