// Package vmimage is for tests that start QEMU themselves. They get an Image from vm.Options.
package vmimage

// Image boots the test binary as its first process.
type Image struct{ Kernel, Initrd string }
