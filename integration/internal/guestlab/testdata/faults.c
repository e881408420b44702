// SPDX-License-Identifier: GPL-2.0 OR MIT
// Causes an oops and a hung task in a test guest, each in a kernel thread.
#include <linux/completion.h>
#include <linux/kthread.h>
#include <linux/module.h>

static DECLARE_COMPLETION(never);

static int oops(void *nothing)
{
	return *(volatile int *)nothing;
}

static int hang(void *nothing)
{
	wait_for_completion(&never);
	return 0;
}

static int __init faults_init(void)
{
	kthread_run(oops, NULL, "oopser");
	kthread_run(hang, NULL, "hanger");
	return 0;
}

module_init(faults_init);
MODULE_LICENSE("Dual MIT/GPL");
