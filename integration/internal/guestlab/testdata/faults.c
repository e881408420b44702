// SPDX-License-Identifier: GPL-2.0 OR MIT
// Causes a hung task in a test guest and, with oops=1, an oops. Each has a kernel thread.
#include <linux/kthread.h>
#include <linux/module.h>

static struct task_struct *hanger;

static bool oops;
module_param(oops, bool, 0);

static int crash(void *nothing)
{
	return *(volatile int *)nothing;
}

static int hang(void *nothing)
{
	for (;;) {
		set_current_state(TASK_UNINTERRUPTIBLE);
		if (kthread_should_stop())
			break;
		schedule();
	}
	__set_current_state(TASK_RUNNING);
	return 0;
}

static int __init faults_init(void)
{
	if (oops)
		kthread_run(crash, NULL, "oopser");
	hanger = kthread_run(hang, NULL, "hanger");
	return PTR_ERR_OR_ZERO(hanger);
}

static void __exit faults_exit(void)
{
	kthread_stop(hanger);
}

module_init(faults_init);
module_exit(faults_exit);
MODULE_LICENSE("Dual MIT/GPL");
