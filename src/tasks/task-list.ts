import type { Task, TaskPlace } from './task.ts'

/** Tasks that wait, in order. They are linked to each other, so a cancelled one leaves in constant time. */
export class TaskList implements TaskPlace {
  first: Task | null = null
  last: Task | null = null
  size = 0

  push(task: Task): void {
    this.#insert(task, this.last, null)
  }

  unshift(task: Task): void {
    this.#insert(task, null, this.first)
  }

  #insert(task: Task, previous: Task | null, next: Task | null): void {
    task.place = this
    task.previous = previous
    task.next = next
    if (previous) previous.next = task
    else this.first = task
    if (next) next.previous = task
    else this.last = task
    this.size++
  }

  withdraw(task: Task): void {
    const { previous, next } = task
    if (previous) previous.next = next
    else this.first = next
    if (next) next.previous = previous
    else this.last = previous
    task.place = null
    task.previous = null
    task.next = null
    this.size--
  }

  toArray(): Task[] {
    const tasks: Task[] = []
    for (let task = this.first; task; task = task.next) tasks.push(task)
    return tasks
  }
}
