package shim

import "golang.org/x/sys/windows"

// codePage is that of the console which commands inherit, or else of a new console.
func codePage() int {
	if page, err := windows.GetConsoleOutputCP(); err == nil {
		return int(page)
	}
	page, _, _ := windows.NewLazySystemDLL("kernel32.dll").NewProc("GetOEMCP").Call() // cannot fail
	return int(page)
}
