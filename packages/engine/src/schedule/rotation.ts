interface Place<Member> {
  readonly member: Member
  previous: Place<Member> | null
  next: Place<Member> | null
}

/**
 * A line of distinct members, in which each operation takes constant time. A `Set` would not do: to find its
 * first member, V8 steps over the deleted ones.
 */
export class Rotation<Member> {
  readonly #places = new Map<Member, Place<Member>>()
  #head: Place<Member> | null = null
  #tail: Place<Member> | null = null

  get first(): Member | undefined {
    return this.#head?.member
  }

  /** Adds a member at the end. A member that is already waiting keeps its place. */
  add(member: Member): void {
    if (this.#places.has(member)) return
    const place = { member, previous: this.#tail, next: null }
    this.#places.set(member, place)
    if (this.#tail === null) this.#head = place
    else this.#tail.next = place
    this.#tail = place
  }

  delete(member: Member): void {
    const place = this.#places.get(member)
    if (place === undefined) return
    this.#places.delete(member)

    const { previous, next } = place
    if (previous === null) this.#head = next
    else previous.next = next
    if (next === null) this.#tail = previous
    else next.previous = previous
  }
}
