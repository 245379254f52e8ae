/**
 * Makes each button and link act once for one intention: the second click of a double click does nothing, and
 * neither does a held Enter key. A button with `aria-disabled` does nothing at all; unlike `disabled`, it keeps the focus.
 */
export function ignoreRepeats(): void {
  const cancel = (event: Event): void => {
    event.preventDefault()
    event.stopPropagation()
  }
  const onClick = (event: MouseEvent): void => {
    const control = event.target instanceof Element && event.target.closest('button, a')
    if (!control) return
    // Quick clicks are the way to turn several pages
    const isRepeat = event.detail > 1 && !control.closest('.pager')
    if (isRepeat || control.getAttribute('aria-disabled') === 'true') cancel(event)
  }
  const onKeyDown = (event: KeyboardEvent): void => {
    if (event.repeat && event.key === 'Enter' && !(event.target instanceof HTMLTextAreaElement)) cancel(event)
  }
  addEventListener('click', onClick, { capture: true })
  addEventListener('keydown', onKeyDown, { capture: true })
}
