/** Every kind of page opens in a real Chromium. What readers can do in them is in page.long.test.ts. */

import { describe, expect, it } from 'vitest'
import { accessibilityProblems, badLabels, hasBrowser } from './browser.ts'
import { saveViews } from './saved-views.ts'

describe.skipIf(!hasBrowser())('the page', () => {
  const { open } = saveViews()

  describe.each(['playground', 'steps', 'workload', 'comparison', 'sweep'])('with %s', (view) => {
    it('opens from disk without a request or an error, has room for its labels, and is accessible', async () => {
      const { page, problems } = await open(view)
      expect(await badLabels(page)).toEqual([])
      expect(await accessibilityProblems(page)).toEqual([])
      await page.getByRole('button', { name: 'Dark' }).click()
      expect(await accessibilityProblems(page)).toEqual([])
      expect(problems).toEqual([])
    })

    it('is complete without scripts', async () => {
      const { page } = await open(view, '', { javaScriptEnabled: false })
      expect(await page.locator('h1').innerText()).not.toBe('')
      expect(await page.locator('svg').count()).toBeGreaterThan(0)
    })
  })
})
