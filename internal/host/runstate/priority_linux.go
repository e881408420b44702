package runstate

import "syscall"

// daemonNice gives a thread about nine times the CPU share of an ordinary one.
const daemonNice = -10

// Prioritize raises the priority of this process and its future children, if it is permitted.
// A nice value other than 0 is an operator's choice and stays.
func Prioritize() {
	const niceZero = 20 // the system call returns 20 minus the nice value
	if p, err := syscall.Getpriority(syscall.PRIO_PROCESS, 0); err != nil || p != niceZero {
		return
	}
	nice := daemonNice
	_, _, _ = syscall.AllThreadsSyscall(syscall.SYS_SETPRIORITY, syscall.PRIO_PROCESS, 0, uintptr(nice))
}

// Deprioritize returns a child's process group to the ordinary priority.
func Deprioritize(group int) {
	_ = syscall.Setpriority(syscall.PRIO_PGRP, group, 0) // the group may have exited
}
